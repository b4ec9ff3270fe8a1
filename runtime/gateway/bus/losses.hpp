// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>

#include "runtime/gateway/bus/bus.hpp"

/// Reports events that a request has dropped without changing an object.
namespace eventd::runtime {

/// Records a Kubernetes Event. The request is done, so a failure is only
/// logged.
task<> record_loss(bus& on, actors::object_ptr about, std::string reason,
                   std::string message);

/// Writes a log line and an Event, unless the queue was empty.
task<> announce_purge(bus& on, actors::object_ptr queue, uint64_t messages);

} // namespace eventd::runtime
