// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/kind/engines/topic.hpp"

namespace CLI {
class App;
}

namespace eventd::runtime {

/// Adds the options that name Kafka, NATS and Pub/Sub, which write into `x`.
/// @pre `x` outlives `app`
void add_engine_options(CLI::App& app, actors::engine_flags& x);

/// Checks the values, and removes the spaces from lists.
/// @errors `ec::invalid_config`, naming the flag. It never quotes an address,
///   because that may hold a password.
result<void> check_engines(actors::engine_flags& x);

} // namespace eventd::runtime
