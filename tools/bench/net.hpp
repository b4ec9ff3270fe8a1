// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/use_awaitable.hpp>

namespace eventd::bench {

namespace net = boost::asio;
using tcp = net::ip::tcp;

/// With this completion token, a call returns its error and never throws.
inline constexpr auto no_throw = net::as_tuple(net::use_awaitable);

} // namespace eventd::bench
