// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <vector>

#include "actors/kind/destination.hpp"

namespace CLI {
class App;
}

namespace eventd::runtime {

/// Adds `--service`, which writes into `x`.
/// @pre `x` outlives `app`
void add_service_options(CLI::App& app, std::vector<std::string>& x);

/// Parses the values of the option. "prod/shop=http://10.0.0.7:8080" says where
/// eventd sends events for the Service shop in the namespace prod.
/// @errors `ec::invalid_config`, naming the flag
result<actors::service_map>
check_services(const std::vector<std::string>& given);

} // namespace eventd::runtime
