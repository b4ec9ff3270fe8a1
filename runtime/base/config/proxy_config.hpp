// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/config/host_pattern.hpp"
#include "storage/model/error.hpp"

namespace CLI {
class App;
}

namespace eventd::runtime {

/// The HTTP proxy that requests to other machines go through.
struct proxy_config {
  std::string host; ///< Empty if there is no proxy.
  uint16_t port = 0;
  std::string authorization; ///< "Basic …"; empty without a user.
  std::vector<host_pattern> direct;

  /// Whether requests to this server use the proxy. Those to this machine never
  /// do.
  /// @param to a name or address, without brackets
  bool is_for(std::string_view to, uint16_t to_port) const;
};

/// The values of the options, not yet checked.
struct proxy_flags {
  std::string proxy;
  std::vector<std::string> direct;
};

/// Adds `--proxy` and `--no-proxy`, which write into `x`.
/// @pre `x` outlives `app`
void add_proxy_options(CLI::App& app, proxy_flags& x);

/// Parses the values of the options.
/// @errors `ec::invalid_config`, which names the flag but never the password
result<proxy_config> check_proxy(const proxy_flags& given);

} // namespace eventd::runtime
