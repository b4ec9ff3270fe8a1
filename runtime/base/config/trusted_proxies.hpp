// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "runtime/base/config/host_pattern.hpp"

namespace CLI {
class App;
}

namespace eventd::runtime {

/// How a trusted proxy passes on the address of its client.
enum class proxy_header : uint8_t { none, proxy_protocol, x_forwarded_for };

/// The proxies and balancers in front of this node.
struct trusted_proxies {
  std::vector<std::string> network_texts;
  std::string header_text = "none";
  // From the texts:
  std::vector<host_pattern> networks;
  proxy_header header = proxy_header::none;

  bool contains(const boost::asio::ip::address& address) const;
};

/// Adds `--trusted-proxy` and `--proxy-header`, which write into `proxies`.
/// @pre `proxies` outlives `app`
void add_trusted_proxy_options(CLI::App& app, trusted_proxies& proxies);

/// Reads the texts. @errors `ec::invalid_config`, naming the flag
result<void> check_trusted_proxies(trusted_proxies& proxies);

} // namespace eventd::runtime
