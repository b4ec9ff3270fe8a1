// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "actors/source/outside.hpp"
#include "runtime/config/proxy_config.hpp"
#include "runtime/net/byte_budget.hpp"
#include "runtime/net/client.hpp"
#include "runtime/net/client_stream.hpp"
#include "runtime/net/net.hpp"
#include "runtime/net/url.hpp"
#include "storage/model/error.hpp"
#include "storage/model/limits.hpp"

namespace eventd::runtime {

/// The request as it goes over the wire, with `Host`, `User-Agent` and
/// `Content-Length`. Pure.
/// @param token sent as `Authorization: Bearer`; empty: none
/// @errors `ec::invalid_request`: a header that could become a second line, or
///   one of those that eventd writes itself; `field` has its name
result<std::string> to_wire(const actors::http_call& call, const http_url& url,
                            std::string_view token = {});

/// What a lane has open with servers. Outlives what the lane asks for.
struct http_lane {
  /// One answer as it is read, and one request.
  byte_budget held{4 * limits::answer_bytes_max};
  std::unique_ptr<client_stream> stream; ///< Null: none.
  http_url server;                       ///< Of the stream.
};

/// Calls servers for sources.
/// Threads: the I/O thread. Blocking: as `resolver`.
class http_door {
public:
  /// @param held what requests and answers of all lanes may hold; outlives the
  ///   context
  /// @param name_servers as of `resolver`
  http_door(net::io_context& context, byte_budget& held,
            std::string name_servers = {}, proxy_config proxy = {},
            const target_guard* guard = nullptr);

  /// Calls a server. If a stream is asked for, the lane has it then, and the
  /// reply has no body. Its `Retry-After` is always in seconds. Both arguments
  /// outlive the coroutine.
  /// @errors `ec::invalid_request`, `ec::unreachable`, `ec::timeout`,
  ///   `ec::overloaded`, `ec::io_error`: no token in its file;
  ///   `ec::payload_too_large`: the answer is larger than
  ///   `limits::answer_bytes_max`, and was not asked for as a stream
  task<result<actors::http_reply>> call(const actors::http_call& what,
                                        http_lane& lane);

  /// The next piece of the lane's stream, which is closed at its end.
  /// @pre the lane has a stream, and outlives the coroutine
  task<result<actors::http_reply>> next(http_lane& lane, int64_t timeout_ms);

  /// Call once a second.
  void sweep() { client_.sweep(); }

  /// Closes all connections; what is on its way fails with `ec::unreachable`.
  void close() { client_.close(); }

private:
  task<result<actors::http_reply>> exchange(const actors::http_call& what,
                                            const http_url& url,
                                            std::string request,
                                            http_lane& lane);
  task<result<actors::http_reply>> open(const actors::http_call& what,
                                        const http_url& url,
                                        std::string request,
                                        std::unique_ptr<client_stream>& stream);

  byte_budget& held_;
  client client_;
};

} // namespace eventd::runtime
