// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string_view>

#include <boost/asio/ip/tcp.hpp>

#include "runtime/base/config/trusted_proxies.hpp"

/// Reads the client's address from the headers of proxies. Pure.
namespace eventd::runtime {

/// The longest line of version 1. `read_proxy_preface` never needs more bytes.
inline constexpr size_t proxy_line_bytes_max = 107;

/// The header of haproxy's PROXY protocol, which comes before all other bytes.
struct proxy_preface {
  bool needs_more = false; ///< Too few bytes have come to tell.
  size_t bytes = 0;        ///< 0: there is none. Its end may not have come yet.
  /// None for LOCAL and UNKNOWN, and for a client without an IP address.
  std::optional<boost::asio::ip::tcp::endpoint> client = {};
};

/// Reads version 1 or 2 from the first bytes of a connection.
/// @errors `ec::invalid_request`
result<proxy_preface> read_proxy_preface(std::string_view bytes);

/// Whether the first 8 bytes are those of a PROXY header.
bool looks_like_proxy_preface(std::string_view bytes);

/// Returns the rightmost address of an `X-Forwarded-For` that is not trusted,
/// because the client may have written those before it. If there is none up to
/// the start of the list, or up to an entry that is no address, it returns the
/// last trusted one.
std::optional<boost::asio::ip::address>
forwarded_client(std::string_view list, const trusted_proxies& proxies);

} // namespace eventd::runtime
