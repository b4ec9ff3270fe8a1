// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <boost/asio/ip/address.hpp>
#include <boost/asio/ip/network_v6.hpp>

#include "storage/model/error.hpp"

/// Lists of servers in the configuration. Pure.
namespace eventd::runtime {

/// The limit for one list. Each new connection is compared with all patterns.
inline constexpr size_t host_patterns_max = 1'000;

/// "example.com", ".example.com", "10.0.0.0/8" or "*", with or without a port.
struct host_pattern {
  std::string name;        ///< In lower case. Empty for "*" and networks.
  bool only_below = false; ///< Matches subdomains, but not the name.
  /// IPv4 networks are mapped into IPv6.
  std::optional<boost::asio::ip::network_v6> network;
  uint16_t port = 0; ///< 0 matches any port.

  bool has_port(uint16_t x) const { return port == 0 || port == x; }
  bool has_address(const boost::asio::ip::address& x) const;
  /// @param x a result of `compared_name`
  bool has_name(std::string_view x) const;
};

/// Returns an IPv4 address that is mapped into IPv6 as IPv4, and any other as
/// it is.
boost::asio::ip::address unmapped(const boost::asio::ip::address& x);

/// Returns the name in lower case, without a dot at its end.
std::string compared_name(std::string_view name);

std::optional<host_pattern> read_host_pattern(std::string_view text);

/// @errors `ec::invalid_config`, naming the flag
result<std::vector<host_pattern>>
read_host_patterns(const std::string& flag, std::span<const std::string> texts);

} // namespace eventd::runtime
