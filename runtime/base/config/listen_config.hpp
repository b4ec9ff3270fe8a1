// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "runtime/base/config/config.hpp"

/// The settings for the ports on which a node serves its clients.
namespace eventd::runtime {

/// Adds the options, which write into `x`. @pre `x` outlives `app`
void add_listen_options(CLI::App& app, config& x);

/// Fills in hosts and ports, and checks that none is open by accident.
/// @errors `ec::invalid_config`, naming the flag
result<void> check_listen(config& x);

} // namespace eventd::runtime
