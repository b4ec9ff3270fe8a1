// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/client/address.hpp"

#include <boost/url/encode.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>

#include "runtime/base/net/url.hpp"
#include "runtime/gateway/bus/read_query.hpp"
#include "storage/model/base64.hpp"
#include "storage/model/words.hpp"

namespace eventd::tools {

result<url> parse_url(std::string_view text) {
  std::string whole{text.substr(0, text.find('#'))};
  if (whole.find("://") == std::string::npos)
    whole.insert(0, "http://");
  auto begin = whole.find("://") + 3;
  if (auto at = whole.rfind('@', whole.find_first_of("/?", begin));
      at != whole.npos && at >= begin)
    whole.erase(begin, at + 1 - begin);
  auto parsed = runtime::parse_http_url(whole);
  if (!parsed)
    return failure{ec::invalid_config,
                   "'" + whole + "': " + parsed.error().detail
                     + "; write a URL such as http://127.0.0.1:8080"};
  return url{parsed->host, std::to_string(parsed->port), parsed->authority,
             parsed->target, parsed->is_tls};
}

std::string basic_login_in(std::string_view text) {
  if (auto scheme = text.find("://"); scheme != text.npos)
    text.remove_prefix(scheme + 3);
  auto at = text.substr(0, text.find_first_of("/?#")).rfind('@');
  if (at == text.npos || at == 0)
    return {};
  std::string login{text.substr(0, at)};
  if (login.find(':') == login.npos)
    login += ':';
  auto decoded = runtime::percent_decoded(login);
  return "Basic " + to_base64(decoded ? *decoded : login);
}

namespace {

/// Returns the length of the kind in front of a log's name; 0 for a channel.
size_t kind_length(std::string_view name) {
  return name.starts_with("brokers/") || name.starts_with("queues/")
           ? name.find('/') + 1
           : 0;
}

} // namespace

std::string channel_name::events_path() const {
  return "/v1/namespaces/" + ns + (kind_length(name) > 0 ? "/" : "/channels/")
         + name + "/events";
}

result<channel_name> parse_channel(std::string_view text) {
  auto refuse = [&](const std::string& why) {
    return failure{ec::invalid_config, "'" + std::string{text} + "' " + why};
  };
  auto slash = text.find('/');
  if (slash == std::string_view::npos)
    return refuse("is not a channel: write NAMESPACE/NAME, as in default/"
                  + (is_label(text) ? std::string{text} : "orders"));
  channel_name x{std::string{text.substr(0, slash)},
                 std::string{text.substr(slash + 1)}};
  // These kinds share their names with Channels, but have URLs of their own.
  for (std::string_view kind :
       {"inmemorychannels/", "kafkachannels/", "natsjetstreamchannels/"})
    if (x.name.starts_with(kind))
      x.name.erase(0, kind.size());
  if (!is_label(x.ns))
    return refuse("is not a channel: its namespace " + std::string{label_rule});
  if (!is_label(x.name.substr(kind_length(x.name))))
    return refuse("is not a channel: its name " + std::string{label_rule});
  return x;
}

result<std::string> parse_place(std::string_view flag, std::string_view text) {
  if (text.size() == 4 && text.starts_with('0') && parse_number(text))
    return failure{ec::invalid_request,
                   std::string{flag} + ": '" + std::string{text}
                     + "' could be an offset or a time of day: leave out the "
                       "0, or write a time such as 2026-01-31T12:00:00Z"};
  auto at = runtime::parse_position(text);
  if (!at)
    return failure{at.error().code,
                   std::string{flag} + ": " + at.error().detail};
  return to_string(*at);
}

result<void> check_order(std::string_view from, std::string_view to) {
  auto begin = runtime::parse_position(from);
  auto end = runtime::parse_position(to);
  if (begin && end && begin->what == end->what && begin->value > end->value)
    return failure{ec::invalid_request,
                   "the range is reversed: --from " + std::string{from}
                     + " is after --to " + std::string{to}};
  return {};
}

std::string percent_encoded(std::string_view text) {
  return boost::urls::encode({text.data(), text.size()},
                             boost::urls::unreserved_chars);
}

std::string query_of(
  std::initializer_list<std::pair<const char*, std::string_view>> parameters) {
  std::string out;
  for (const auto& [name, value] : parameters)
    if (!value.empty())
      out += (out.empty() ? "?" : "&") + std::string{name} + "="
             + percent_encoded(value);
  return out;
}

} // namespace eventd::tools
