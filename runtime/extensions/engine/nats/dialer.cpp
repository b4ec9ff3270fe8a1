// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/engine/nats/dialer.hpp"

#include <algorithm>
#include <charconv>
#include <cstdlib>
#include <cstring>

#include <boost/json/serialize.hpp>

#include "runtime/base/cloudevents/text.hpp"
#include "runtime/extensions/engine/tls_setup.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime::engine::nats {

namespace {

/// How long connecting, or one write, may take. Then the next server is tried.
constexpr int64_t socket_timeout_ms = 2'000;

/// A server that misses three pings in a row counts as gone.
constexpr int64_t ping_interval_ms = 1'000;
constexpr int missed_pings_max = 3;

/// Further servers of a cluster are ignored.
constexpr int discovered_servers_max = 16;

std::string without_percents(std::string_view text) {
  std::string made;
  for (size_t i = 0; i < text.size(); ++i) {
    unsigned char byte = 0;
    const auto* digits = text.data() + i + 1;
    auto is_escape
      = text[i] == '%' && i + 2 < text.size()
        && std::from_chars(digits, digits + 2, byte, 16).ptr == digits + 2;
    made += is_escape ? static_cast<char>(byte) : text[i];
    i += is_escape ? 2 : 0;
  }
  return made;
}

/// libnats puts names and passwords into JSON as they are.
std::string escaped_for_login(const std::string& text) {
  auto quoted = boost::json::serialize(boost::json::string_view{text});
  return quoted.substr(1, quoted.size() - 2);
}

/// Returns the line below a heading of a credentials file, or nothing.
std::string line_below(std::string_view text, std::string_view heading) {
  auto begin
    = text.find_first_not_of(" \t\r\n", text.find('\n', text.find(heading)));
  if (begin == text.npos)
    return {};
  text.remove_prefix(begin);
  return std::string{text.substr(0, text.find_first_of(" \t\r\n"))};
}

natsStatus give_jwt(char** jwt, char**, void* text) {
  *jwt = ::strdup(static_cast<std::string*>(text)->c_str());
  return *jwt != nullptr ? NATS_OK : NATS_NO_MEMORY;
}

natsStatus sign_nonce(char**, unsigned char** signature, int* size,
                      const char* nonce, void* seed) {
  return nats_Sign(static_cast<std::string*>(seed)->c_str(), nonce, signature,
                   size);
}

/// Returns the library's last error without the place in its sources.
std::string last_library_error(natsStatus status) {
  const auto* last = nats_GetLastError(nullptr);
  std::string_view text = last != nullptr ? last : "";
  if (auto end = text.find("): "); end != text.npos)
    text.remove_prefix(end + 3);
  return std::string{text.empty() ? natsStatus_GetText(status) : text};
}

failure connect_failure(natsStatus status, const std::string& addresses) {
  auto where = "NATS at " + addresses;
  if (status == NATS_CONNECTION_AUTH_FAILED)
    return {ec::unreachable,
            where + " refuses the credentials, or requires them",
            because{"Unauthorized"}};
  if (status == NATS_NO_SERVER || status == NATS_TIMEOUT
      || status == NATS_SYS_ERROR || status == NATS_IO_ERROR)
    return unreachable(where + " does not answer");
  if (status == NATS_SECURE_CONNECTION_WANTED)
    return unreachable(where
                       + " does not demand TLS: it has none, or it has "
                         "allow_non_tls, which libnats 3.4 cannot use");
  if (status == NATS_PROTOCOL_ERROR)
    return unreachable(where
                       + " has ended the login: it may want a client "
                         "certificate, or is not a NATS server");
  return unreachable("cannot connect to " + where + ": "
                     + last_library_error(status));
}

} // namespace

dialer::dialer(actors::engine_access access)
  : access_(std::move(access)),
    jwt_(line_below(access_.key_file, "BEGIN NATS USER JWT")),
    seed_(line_below(access_.key_file, "BEGIN USER NKEY SEED")) {
  std::string_view rest = access_.servers;
  do {
    auto url = rest.substr(0, rest.find(','));
    rest.remove_prefix(std::min(rest.size(), url.size() + 1));
    url = cloudevents::trimmed(url);
    server x{{},
             {},
             access_.user,
             access_.password,
             access_.has_tls || url.starts_with("tls://")};
    if (auto end = url.find("://"); end != url.npos)
      url.remove_prefix(end + 3);
    auto at = url.rfind('@');
    if (at != url.npos) {
      auto colon = std::min(url.find(':'), at);
      x.user = without_percents(url.substr(0, colon));
      x.password
        = without_percents(url.substr(0, at).substr(std::min(colon + 1, at)));
      url.remove_prefix(at + 1);
    }
    x.address = url = url.substr(0, url.find('/'));
    x.host = url.starts_with('[') ? url.substr(1, url.find(']') - 1)
                                  : url.substr(0, url.find(':'));
    // Otherwise it may be the beginning of a password that has a comma.
    if (at != url.npos || rest.find('@') == rest.npos)
      addresses_ += (addresses_.empty() ? "" : ", ") + x.address;
    servers_.push_back(std::move(x));
  } while (!rest.empty());
  configured_ = servers_.size();
}

natsStatus dialer::set_login(natsOptions* options, const server& x) {
  if (!jwt_.empty())
    return natsOptions_SetUserCredentialsCallbacks(options, give_jwt, &jwt_,
                                                   sign_nonce, &seed_);
  if (x.user.empty())
    return NATS_OK;
  auto user = escaped_for_login(x.user);
  if (x.password.empty())
    return natsOptions_SetToken(options, user.c_str());
  return natsOptions_SetUserInfo(options, user.c_str(),
                                 escaped_for_login(x.password).c_str());
}

result<connection_ptr> dialer::dial() {
  next_ %= servers_.size();
  const auto& x = servers_[next_++];
  auto invalid = [](std::string why) {
    return failure{ec::unreachable, std::move(why), because{"ConfigInvalid"}};
  };
  // libnats cannot check the addresses that it dials.
  if (access_.is_guarded)
    return invalid("only an administrator may name a NATS server");
  if (x.host.empty())
    return invalid("a URL of NATS has no host");
  if (!access_.key_file.empty() && (jwt_.empty() || seed_.empty()))
    return invalid("the credentials file of NATS lacks its JWT or its seed");
  natsOptions* options = nullptr;
  auto status = natsOptions_Create(&options);
  if (status != NATS_OK)
    return connect_failure(status, addresses_);
  std::unique_ptr<natsOptions, destroyer> owner{options};
  natsOptions_SetName(options, "eventd");
  natsOptions_SetAllowReconnect(options, false);
  natsOptions_SetTimeout(options, socket_timeout_ms);
  natsOptions_SetWriteDeadline(options, socket_timeout_ms);
  natsOptions_SetPingInterval(options, ping_interval_ms);
  natsOptions_SetMaxPingsOut(options, missed_pings_max);
  // The default handler prints. `client` asks for the last error instead.
  natsOptions_SetErrorHandler(
    options, [](natsConnection*, natsSubscription*, natsStatus, void*) {},
    nullptr);
  tls_setup tls{access_};
  if (x.has_tls) {
    if (natsOptions_SetSecure(options, true) != NATS_OK
        || natsOptions_SetExpectedHostname(options, x.host.c_str()) != NATS_OK)
      return invalid("libnats cannot use TLS: "
                     + last_library_error(NATS_SSL_ERROR));
    EVENTD_TRY(tls.apply(x.host));
  }
  status = natsOptions_SetURL(options, ("nats://" + x.address).c_str());
  if (status == NATS_OK)
    status = set_login(options, x);
  natsConnection* made = nullptr;
  if (status == NATS_OK)
    status = natsConnection_Connect(&made, options);
  // The library's words for these two would quote the URL.
  if (status == NATS_INVALID_ARG || status == NATS_ADDRESS_MISSING)
    return invalid("a URL of NATS is not valid");
  if (status != NATS_OK)
    return tls.problem("NATS at " + addresses_)
      .value_or(connect_failure(status, addresses_));
  return connection_ptr{made};
}

void dialer::learn(natsConnection* from) {
  char** urls = nullptr;
  int count = 0;
  if (natsConnection_GetDiscoveredServers(from, &urls, &count) != NATS_OK)
    return;
  // They get the login and the host name of the server that has named them.
  auto x = servers_[next_ - 1];
  if (count > 0)
    servers_.resize(configured_);
  for (int i = 0; i < count; ++i) {
    std::string_view url = urls[i];
    x.address = url.substr(url.rfind('/') + 1);
    if (i < discovered_servers_max
        && std::ranges::count(servers_, x.address, &server::address) == 0)
      servers_.push_back(x);
    std::free(urls[i]);
  }
  std::free(static_cast<void*>(urls));
}

} // namespace eventd::runtime::engine::nats
