// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>

#include "actors/log/reclaimer/erasure_times.hpp"
#include "storage/model/error.hpp"

namespace CLI {
class App;
}

namespace eventd::runtime {

/// When the node erases removed data from its files.
struct reclaim_config {
  std::string interval = "12h";
  std::string at;              ///< Empty: at any time of day.
  actors::erasure_times times; ///< From these two.
};

/// @pre `x` outlives `app`
void add_reclaim_options(CLI::App& app, reclaim_config& x);

/// Sets `x.times`.
/// @errors `ec::invalid_config`
result<void> check_reclaim(reclaim_config& x);

} // namespace eventd::runtime
