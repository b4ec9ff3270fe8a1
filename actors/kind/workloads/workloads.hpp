// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/kind/kind.hpp"

/// The kinds of `serving.knative.dev`. eventd does not start the program of a
/// Service; it only has to know its address.
namespace eventd::actors {

extern const resource_kind knative_service_kind;

} // namespace eventd::actors
