// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

#include "actors/base/host/host_request.hpp"
#include "actors/base/protocol/attempt_purpose.hpp"
#include "runtime/base/config/proxy_config.hpp"
#include "runtime/base/net/byte_budget.hpp"
#include "runtime/base/net/client_stream.hpp"
#include "runtime/base/net/message_parser.hpp"
#include "runtime/base/net/net.hpp"
#include "runtime/base/net/resolver.hpp"
#include "runtime/base/net/target_guard.hpp"
#include "runtime/base/net/tls_context.hpp"
#include "runtime/base/net/url.hpp"
#include "storage/model/error.hpp"

namespace eventd::runtime {

struct connection;

/// A server's answer.
struct client_answer {
  client_answer(byte_budget& all, byte_budget& own) : held(all, own) {}

  unsigned status = 0;
  message content;           ///< Fields and body.
  bool body_dropped = false; ///< Larger than the client's limit.
  held_bytes held;           ///< Counts the body, except its start.
};

struct exchange_options {
  /// Sends the request on a connection of its own, and never repeats it.
  bool is_once = false;
  /// If the body of a 2xx does not matter, the answer counts although that body
  /// is broken or slow. It is then empty.
  actors::answer_use uses_body = actors::answer_use::always;
};

/// An HTTP/1.1 client. It sends one request at a time on a connection, and
/// keeps connections for each target. It never follows a redirect, and never
/// decodes a content encoding. An https server must show a certificate for its
/// host. There is one TLS handshake for each connection.
/// Threads: the I/O thread. Blocking: never.
class client {
public:
  /// @param answers limits the bodies of all answers, except for the first
  ///   `limits::socket_read_bytes` of each; must outlive them
  /// @param idle_max how many idle connections it keeps
  /// @param name_servers see `resolver`
  /// @param guard must outlive the client; if null, it calls any server
  client(net::io_context& context, byte_budget& answers,
         size_t idle_max = limits::idle_connections_max,
         std::string name_servers = {}, proxy_config proxy = {},
         const target_guard* guard = nullptr);
  ~client();
  client(const client&) = delete;
  client& operator=(const client&) = delete;

  /// Replaces `limits::answer_bytes_max` for this client.
  void limit_answers(size_t bytes_max) { answer_bytes_max_ = bytes_max; }

  /// Sends `request`, a whole HTTP/1.1 message, and reads the whole answer. An
  /// answer may come while the request is still being sent. A 2xx then counts
  /// only once all was sent, or the server has closed the connection. If a kept
  /// connection turns out to be closed before the first byte of the answer, the
  /// client tries once more on a new one, within the same timeout.
  /// @param timeout_ms for the whole attempt: lookup, connect, send and answer
  /// @param own like `answers`, but only for this target; must outlive the
  ///   answer
  /// @param trust for an https server; null means the system's certificates
  /// @errors `ec::timeout`, `ec::unreachable` with the reason in words, and
  ///   perhaps the reason `port_is_closed` or `no_connection`;
  ///   `ec::overloaded`: the answer was not read to its end, because `answers`
  ///   or `own` is used up
  task<result<std::unique_ptr<client_answer>>>
  exchange(const http_url& url, std::string request, int64_t timeout_ms,
           byte_budget& own,
           std::shared_ptr<const actors::http_trust> trust = {},
           exchange_options options = {});

  /// Sends `request` on a connection of its own, and reads the answer's header.
  /// The stream reads the body, which counts against no budget.
  /// @param timeout_ms for lookup, connect, send and header together
  /// @errors those of `exchange`
  task<result<std::unique_ptr<client_stream>>>
  open_stream(const http_url& url, std::string request, int64_t timeout_ms,
              std::shared_ptr<const actors::http_trust> trust = {});

  /// Closes the connections that were idle for too long. Call it once a second.
  void sweep();

  /// Closes all connections. Open requests fail with `ec::unreachable`.
  void close();

  size_t idle_connections() const { return n_idle_; }

private:
  using connection_ptr = std::shared_ptr<connection>;

  /// How a server is reached.
  struct way {
    std::string key; ///< Connections with the same key are interchangeable.
    std::shared_ptr<const tls_context> tls; ///< Null for plain HTTP.
    bool is_by_proxy = false;
    bool is_guarded = false;
  };

  result<way> way_to(const http_url& url, const actors::http_trust* trust);
  std::string request_for(const http_url& url, const way& to,
                          std::string request) const;
  connection_ptr take_idle(const std::string& key);
  connection_ptr add(const std::string& key);
  void keep(connection_ptr x);
  task<result<void>> open(connection& x, const http_url& url, const way& to,
                          resolver::clock::time_point end);
  task<result<resolver::addresses>>
  allowed_addresses(const http_url& url, const way& to,
                    resolver::clock::time_point end);
  task<result<void>> connect(connection& x, const http_url& url, const way& to,
                             resolver::clock::time_point end);
  task<result<void>> ask_proxy(connection& x, const http_url& url);
  task<result<std::unique_ptr<client_answer>>>
  talk(connection& x, std::shared_ptr<const std::string> request,
       byte_budget& own, actors::answer_use use);
  task<result<std::unique_ptr<client_answer>>>
  listen(connection& x, byte_budget& own, actors::answer_use use);

  net::io_context& context_;
  byte_budget& answers_;
  const size_t idle_max_;
  const proxy_config proxy_;
  const target_guard* const guard_;
  resolver names_;
  tls_contexts tls_;
  std::unordered_map<std::string, std::vector<connection_ptr>> idle_;
  std::vector<std::weak_ptr<connection>> busy_;
  size_t answer_bytes_max_ = limits::answer_bytes_max;
  size_t n_idle_ = 0;
  uint64_t sweeps_ = 0;
  bool closed_ = false;
};

} // namespace eventd::runtime
