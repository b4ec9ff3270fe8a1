// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/kind/destination.hpp"

/// Finds the address of a Service of either kind. Pure; never blocks.
namespace eventd::actors {

/// Returns the URL in the Service's annotation `eventd.dev/url`, or else the
/// one in `services`, or else an empty text.
std::string own_url(const json::object& document, const service_map& services);

/// Returns `own_url`, or else the address at which eventd runs the Service. If
/// there is neither, the message tells the user what to do.
resolution service_address(const json::object& document,
                           const service_map& services);

/// Returns what `service_address` says if there is no address.
/// @param not_started why eventd does not start its program; may be empty
resolution unknown_address(const json::object& document,
                           std::string_view not_started);

/// Checks the annotations that `service_address` reads.
/// @errors `ec::invalid_resource` with the path of a wrong annotation
result<void> admit_service(const json::object& given,
                           const json::object* current);

} // namespace eventd::actors
