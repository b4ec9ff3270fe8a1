// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>
#include <span>

#include "runtime/extensions/program/instance.hpp"

namespace eventd::runtime {

/// Chooses free ports of this node for an instance and its probes, and sets
/// PORT.
/// @param all the instances of this node
/// @errors `ec::overloaded`
result<void> assign_ports(instance& x,
                          std::span<const std::shared_ptr<instance>> all,
                          io_executor executor);

} // namespace eventd::runtime
