// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "actors/base/host/host_request.hpp"
#include "runtime/base/config/proxy_config.hpp"
#include "runtime/base/net/byte_budget.hpp"
#include "runtime/base/net/client.hpp"
#include "runtime/base/net/client_stream.hpp"
#include "runtime/base/net/net.hpp"
#include "runtime/base/net/url.hpp"
#include "storage/model/error.hpp"
#include "storage/model/limits.hpp"

namespace eventd::runtime {

/// The largest answer to a request that `is_proxied`. It is kept in memory, and
/// may have to pass to another node as one message.
inline constexpr size_t proxied_answer_bytes_max = size_t{8} << 20;

/// Returns the bytes of a request, with `Host`, `User-Agent` and
/// `Content-Length`. Pure.
/// @param token is sent as `Authorization: Bearer`, unless it is empty
/// @errors `ec::invalid_request`: a header could become a second line, or
///   eventd writes it itself; `field` has its name
result<std::string> to_wire(const actors::http_call& call, const http_url& url,
                            std::string_view token = {});

/// The HTTP state of one reader. It must outlive the reader's calls.
struct http_reader {
  /// Enough for one request, and one answer while it is read.
  byte_budget held{4 * limits::answer_bytes_max};
  std::unique_ptr<client_stream> stream; ///< May be null.
  http_url server;                       ///< The server of the stream.
};

/// Calls servers for sources.
/// Threads: the I/O thread. Blocking: as `resolver`.
class http_calls {
public:
  /// @param memory must outlive the context
  /// @param name_servers see `resolver`
  http_calls(net::io_context& context, actors::node_memory& memory,
             std::string name_servers = {}, proxy_config proxy = {},
             const target_guard* guard = nullptr);

  /// Calls a server. If the call asks for a stream, the reader gets the stream,
  /// and the reply has no body. `Retry-After` in the reply is always in
  /// seconds. Both arguments must outlive the coroutine.
  /// @errors `ec::invalid_request`, `ec::unreachable`, `ec::timeout`,
  ///   `ec::overloaded`; `ec::io_error`: the token file has no token;
  ///   `ec::payload_too_large`: the answer is not a stream, and is larger than
  ///   `limits::answer_bytes_max` or `proxied_answer_bytes_max`
  task<result<actors::http_reply>> call(const actors::http_call& what,
                                        http_reader& reader);

  /// Returns the next piece of the reader's stream, and closes the stream at
  /// its end.
  /// @pre the reader has a stream, and outlives the coroutine
  task<result<actors::http_reply>> next(http_reader& reader,
                                        int64_t timeout_ms);

  /// Call once a second.
  void sweep() {
    client_.sweep();
    instances_.sweep();
  }

  /// Closes all connections. Open calls fail with `ec::unreachable`.
  void close() {
    client_.close();
    instances_.close();
  }

private:
  task<result<actors::http_reply>> exchange(const actors::http_call& what,
                                            const http_url& url,
                                            std::string request,
                                            byte_budget& own);
  task<result<actors::http_reply>> open(const actors::http_call& what,
                                        const http_url& url,
                                        std::string request,
                                        std::unique_ptr<client_stream>& stream);

  byte_budget& held_;
  client client_;
  byte_budget& proxied_;
  client instances_; ///< For the requests that `is_proxied`.
};

} // namespace eventd::runtime
