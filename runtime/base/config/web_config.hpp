// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "storage/model/error.hpp"

namespace CLI {
class App;
}

namespace eventd::runtime {

/// Each request of a browser is compared with all of them.
inline constexpr size_t allowed_origins_max = 100;

/// Where clients reach this node, and which web pages may use it. An origin is
/// written as browsers write it: scheme, host and port in lower case, without
/// the scheme's default port.
struct web_config {
  std::string public_url;           ///< Without a slash at its end, or empty.
  std::vector<std::string> origins; ///< Includes that of the public URL.
};

/// Adds `--public-url` and `--allow-origin`, which write into `x`.
/// @pre `x` outlives `app`
void add_web_options(CLI::App& app, web_config& x);

/// Checks the values of the options, and puts them into the forms above.
/// @errors `ec::invalid_config`, naming the flag
result<void> check_web(web_config& x);

/// Returns the `Host` that a browser sends to an origin: "example.com:8443" for
/// "https://example.com:8443".
std::string_view host_of_origin(std::string_view origin);

} // namespace eventd::runtime
