// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "storage/model/error.hpp"

namespace eventd::runtime {

/// Sends some outgoing IPv4 packets to a port of 127.0.0.1 instead.
struct redirect_rule {
  uint8_t protocol = 0; ///< IPPROTO_TCP or IPPROTO_UDP
  std::string address;  ///< The first bytes of their destination.
  uint16_t port = 0;    ///< Of their destination; 0 means any.
  uint16_t except_from_port = 0;
  uint16_t to_port = 0;
};

/// Adds all rules to the nftables of the caller's network namespace, or none.
/// It speaks netlink itself, because the libraries for that are under the GPL.
/// @errors `ec::io_error`
result<void> add_redirects(const std::vector<redirect_rule>& rules);

/// Returns "cannot ACTION: " and the text of `errno`.
failure failed_call(const std::string& action);

} // namespace eventd::runtime
