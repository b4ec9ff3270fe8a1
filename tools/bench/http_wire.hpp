// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "tools/bench/wire.hpp"

namespace eventd::bench {

/// A connection to eventd that can send any request.
class http_link : public wire {
public:
  /// Sends the bytes of a request, and waits for its answer.
  /// @returns what went wrong; empty after a 2xx
  virtual boost::asio::awaitable<std::string> exchange(std::string_view request)
    = 0;

  /// These return parts of the last 2xx answer.
  virtual std::string_view header(std::string_view name) const = 0;
  virtual std::string_view body() const = 0;
};

std::unique_ptr<http_link> make_http_link(boost::asio::io_context& context,
                                          request_maker& events);

/// A connection that publishes as eventd takes it, to where the events say.
std::unique_ptr<wire> make_http_wire(boost::asio::io_context& context,
                                     request_maker& events);

} // namespace eventd::bench
