// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/config/host_pattern.hpp"
#include "storage/model/error.hpp"

namespace CLI {
class App;
}

namespace eventd::runtime {

/// The HTTP proxy that requests to other machines go through.
struct proxy_config {
  std::string host; ///< Empty: there is none.
  uint16_t port = 0;
  std::string authorization; ///< "Basic …"; empty: without a user.
  std::vector<host_pattern> direct;

  /// Does a request to this server go through the proxy? Never to this machine.
  /// @param to name or address, without brackets
  bool is_for(std::string_view to, uint16_t to_port) const;
};

/// As the options have them.
struct proxy_flags {
  std::string proxy;
  std::vector<std::string> direct;
};

/// Adds `--proxy` and `--no-proxy`, which write into `x`.
/// @pre `x` outlives `app`
void add_proxy_options(CLI::App& app, proxy_flags& x);

/// Reads what the options wrote.
/// @errors `ec::invalid_config`, naming the flag, but no password
result<proxy_config> check_proxy(const proxy_flags& given);

} // namespace eventd::runtime
