// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/kind/destination.hpp"

/// Finds the address of a Service, which runs somewhere else. Pure; never
/// blocks.
namespace eventd::actors {

/// Returns the URL in the Service's annotation `eventd.dev/url`, or else the
/// one in `services`. If neither has one, the message tells the user what to
/// set.
resolution service_address(const json::object& document,
                           const service_map& services);

/// Checks the annotations that `service_address` reads.
/// @errors `ec::invalid_resource` with the path of a wrong annotation
result<void> admit_service(const json::object& given,
                           const json::object* current);

} // namespace eventd::actors
