// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How the client reaches a server: by name, through a proxy, with TLS.

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <functional>
#include <memory>
#include <mutex>
#include <sstream>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include <boost/asio/buffer.hpp>
#include <boost/asio/write.hpp>
#include <fnmatch.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509.h>
#include <spdlog/spdlog.h>

#include "actors/base/protocol/workloads.hpp"
#include "runtime/base/config/node_address.hpp"
#include "runtime/base/net/client.hpp"
#include "runtime/base/net/connection.hpp"
#include "runtime/base/net/offload.hpp"
#include "runtime/base/net/request_head.hpp"
#include "runtime/base/net/tls_context.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

/// How long a connection waits for the files: if its context has no
/// certificates yet, and if it only looks for new ones.
constexpr std::chrono::milliseconds first_trust_timeout{15'000};
constexpr std::chrono::milliseconds later_trust_timeout{250};

/// The certificates in OpenSSL's default file and folders. All contexts share
/// them. Threads: `reader`.
class system_certificates {
public:
  void add_to(const tls_context& context) {
    refresh();
    auto& to = *context.system;
    if (to.version == version_)
      return;
    std::shared_ptr<X509_STORE> made{X509_STORE_new(), X509_STORE_free};
    for (auto* from :
         {SSL_CTX_get_cert_store(context.made.get()), store_.get()}) {
      X509_STORE_lock(from);
      auto* all = X509_STORE_get0_objects(from);
      for (int i = 0; i < sk_X509_OBJECT_num(all); ++i)
        if (auto* x = X509_OBJECT_get0_X509(sk_X509_OBJECT_value(all, i)))
          X509_STORE_add_cert(made.get(), x);
      X509_STORE_unlock(from);
    }
    ERR_clear_error();
    std::lock_guard guard{to.mutex};
    to.current.swap(made);
    to.version = version_;
  }

  file_thread reader;

private:
  using stamps
    = std::vector<std::pair<std::string, std::filesystem::file_time_type>>;

  /// Returns the file, and then the folders.
  static stamps places() {
    stamps made;
    auto add = [&made](const std::string& path) {
      std::error_code missing;
      made.emplace_back(path, std::filesystem::last_write_time(path, missing));
    };
    const auto* file = std::getenv(X509_get_default_cert_file_env());
    add(file ? file : X509_get_default_cert_file());
    const auto* list = std::getenv(X509_get_default_cert_dir_env());
    std::istringstream folders{list ? list : X509_get_default_cert_dir()};
    for (std::string x; std::getline(folders, x, ':');)
      add(x);
    return made;
  }

  void refresh() {
    auto now = places();
    auto time = std::chrono::steady_clock::now();
    if (now == read_ && (problem_.empty() || time < retry_at_))
      return;
    read_ = std::move(now);
    retry_at_ = time + std::chrono::seconds{1};
    auto before = std::exchange(problem_, {});
    ++version_;
    store_.reset(X509_STORE_new(), X509_STORE_free);
    load_file(read_[0].first);
    for (size_t i = 1; i < read_.size(); ++i)
      load_folder(read_[i].first);
    if (before.empty() && !problem_.empty())
      spdlog::warn("cannot read the system's certificates in {}; later "
                   "connections try again",
                   problem_);
  }

  /// Only these errors may pass without a change of the files.
  void note_error(const std::string& path, int code) {
    if (code == EMFILE || code == ENFILE || code == EIO || code == ENOMEM
        || code == ESTALE || code == ETIMEDOUT)
      problem_ = path + ": " + std::generic_category().message(code);
  }

  void load_file(const std::string& path) {
    errno = 0; // OpenSSL takes a failed read for the end of the file.
    X509_STORE_load_file(store_.get(), path.c_str());
    note_error(path, errno);
  }

  /// Like OpenSSL, it trusts only the files that are named after a hash.
  void load_folder(const std::string& folder) {
    constexpr const char* hashed = "[0-9a-f][0-9a-f][0-9a-f][0-9a-f][0-9a-f][0-"
                                   "9a-f][0-9a-f][0-9a-f].[0-9]";
    std::error_code failed;
    for (std::filesystem::directory_iterator x{folder, failed};
         !failed && x != std::filesystem::end(x); x.increment(failed))
      if (::fnmatch(hashed, x->path().filename().c_str(), 0) == 0)
        load_file(x->path());
    note_error(folder, failed.value());
  }

  stamps read_;
  std::string problem_;
  std::chrono::steady_clock::time_point retry_at_;
  uint64_t version_ = 0;
  std::shared_ptr<X509_STORE> store_;
};

system_certificates& shared_certificates() {
  // It is never destroyed, because its thread may hang in a file. But the exit
  // waits a moment for that thread, before OpenSSL cleans up.
  static auto* const all = [] {
    std::atexit([] { shared_certificates().reader.flush(); });
    return new system_certificates;
  }();
  return *all;
}

/// Gives the context the certificates of the system, if it wants them. Call it
/// before each handshake. OpenSSL would read them during the handshake, on the
/// I/O thread. This reads the same files on another thread, and again when they
/// have changed.
/// @errors `ec::timeout`: the files have never answered, also not by `end`
task<result<void>> trust_system(std::shared_ptr<const tls_context> context,
                                std::chrono::steady_clock::time_point end) {
  if (!context->system)
    co_return result<void>{};
  std::function<void()> add
    = [context] { shared_certificates().add_to(*context); };
  auto max_wait
    = context->system->version == 0 ? first_trust_timeout : later_trust_timeout;
  auto wait = std::min<file_thread::duration>(
    max_wait, end - std::chrono::steady_clock::now());
  co_await run_on(shared_certificates().reader, wait, add);
  if (context->system->version == 0)
    co_return failure{
      ec::timeout, "the disk with the system's certificates does not answer"};
  co_return result<void>{};
}

constexpr std::string_view header_end = "\r\n\r\n";

/// Turns a proxy's refusal, such as "HTTP/1.1 407 …", into an error.
failure refused_by_proxy(std::string_view answer) {
  auto line = answer.substr(0, answer.find('\r'));
  auto space = line.find(' ');
  if (!line.starts_with("HTTP/1.") || space == line.npos)
    return {ec::unreachable, "the proxy does not answer in HTTP"};
  auto status = line.substr(space + 1, 3);
  std::string hint
    = status == "407" ? ": it asks for a user and a password" : "";
  return {ec::unreachable, "the proxy refuses the connection with status "
                             + std::string{status} + hint};
}

} // namespace

result<client::way> client::way_to(const http_url& url,
                                   const actors::http_trust* trust) {
  way to{url.key(), nullptr, proxy_.is_for(url.host, url.port)};
  to.is_guarded = guard_ && !(trust && trust->is_configured);
  if (to.is_guarded)
    to.key += "/guarded";
  if (!url.is_tls)
    return to;
  auto found = EVENTD_TRY(tls_.find(trust));
  to.tls = std::move(found);
  to.key += "/tls" + std::to_string(to.tls->id);
  return to;
}

/// A request to a proxy has the whole URL (RFC 9112 3.2.2), unless it goes
/// through a tunnel.
std::string client::request_for(const http_url& url, const way& to,
                                std::string request) const {
  if (!to.is_by_proxy || url.is_tls)
    return request;
  auto line_end = request.find("\r\n");
  if (line_end != request.npos && !proxy_.authorization.empty())
    request.insert(line_end,
                   "\r\nProxy-Authorization: " + proxy_.authorization);
  request.insert(request.find(' ') + 1, "http://" + url.authority);
  return request;
}

task<result<void>> client::open(connection& x, const http_url& url,
                                const way& to,
                                resolver::clock::time_point end) {
  auto done = co_await connect(x, url, to, end);
  if (!done || !to.tls)
    co_return done;
  if (to.is_by_proxy)
    done = co_await ask_proxy(x, url);
  if (done)
    done = co_await trust_system(to.tls, end);
  if (done && !x.socket.is_open())
    done = x.broken("no handshake with " + url.host,
                    net::error::operation_aborted);
  if (!done)
    co_return done;
  x.tls = std::make_unique<tls_session>(x.socket, to.tls, url.host);
  co_return co_await x.tls->begin();
}

task<result<resolver::addresses>>
client::allowed_addresses(const http_url& url, const way& to,
                          resolver::clock::time_point end) {
  auto problem = guard_->problem_of(url);
  if (!problem.empty())
    co_return guard_->refuse(url, problem);
  auto found = co_await names_.find(url.host, end);
  if (!found && !(to.is_by_proxy && found.error() == ec::unreachable))
    co_return found;
  resolver::addresses allowed;
  if (!found)
    problem = guard_->problem_behind_proxy(url);
  for (size_t i = 0; found && i < found->size(); ++i) {
    if (auto why = guard_->problem_at(url, (*found)[i]); why.empty())
      allowed.push_back((*found)[i]);
    else
      problem = why;
  }
  // A proxy may choose any of the addresses, so all must be allowed.
  if (!problem.empty() && (allowed.empty() || to.is_by_proxy))
    co_return guard_->refuse(url, problem);
  co_return allowed;
}

task<result<void>> client::connect(connection& x, const http_url& url,
                                   const way& to,
                                   resolver::clock::time_point end) {
  const auto& host = to.is_by_proxy ? proxy_.host : url.host;
  auto port = to.is_by_proxy ? proxy_.port : url.port;
  result<resolver::addresses> found;
  if (to.is_guarded)
    found = co_await allowed_addresses(url, to, end);
  if (found && (to.is_by_proxy || !to.is_guarded))
    found = co_await names_.find(host, end);
  if (!found)
    co_return found.error();
  // Connecting would open the closed socket again.
  if (x.expired)
    co_return failure{ec::timeout, "DNS lookup of " + host + " timed out"};
  std::vector<tcp::endpoint> places;
  for (const auto& address : *found)
    places.emplace_back(address, port);
  auto connecting = x.dial.connect(x.socket, std::move(places));
  auto refused = co_await std::move(connecting);
  if (refused) {
    auto why = x.broken("no connection to " + host + ':' + std::to_string(port),
                        refused);
    if (refused == net::error::connection_refused)
      why.reason = actors::port_is_closed;
    co_return why;
  }
  boost::system::error_code ignored;
  x.socket.set_option(tcp::no_delay{true}, ignored);
  co_return result<void>{};
}

/// Asks the proxy for a tunnel to the server.
task<result<void>> client::ask_proxy(connection& x, const http_url& url) {
  auto place = node_address{url.host, url.port}.text(); // RFC 9110 7.1
  std::string text;
  begin_request(text, "CONNECT", place, place);
  if (!proxy_.authorization.empty())
    add_header(text, "Proxy-Authorization", proxy_.authorization);
  end_request(text);
  auto [unsent, n]
    = co_await net::async_write(x.socket, net::buffer(text), no_throw);
  if (unsent)
    co_return x.broken("the proxy closed the connection", unsent);
  // The server does not speak first, so nothing follows the header.
  std::string answer;
  std::array<char, 1'024> buffer{};
  while (answer.find(header_end) == answer.npos) {
    if (answer.size() > limits::header_bytes_max)
      co_return failure{ec::unreachable, "the proxy's answer is too large"};
    auto [cut, got] = co_await x.read_some(net::buffer(buffer));
    if (cut)
      co_return x.broken("the proxy closed the connection", cut);
    answer.append(buffer.data(), got);
  }
  auto space = answer.find(' ');
  if (!answer.starts_with("HTTP/1.") || answer.substr(space + 1, 1) != "2")
    co_return refused_by_proxy(answer);
  if (!answer.ends_with(header_end))
    co_return failure{ec::unreachable,
                      "the proxy sent more than it was asked for"};
  co_return result<void>{};
}

} // namespace eventd::runtime
