// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <boost/json/object.hpp>

#include "actors/kind/kind.hpp"

namespace eventd::runtime::access {

/// Whether the author of this object could make it pass a Secret on: it runs
/// or configures code, or names a Secret. In doubt, it returns true. Pure.
bool may_pass_secret_on(const actors::resource_kind& kind,
                        const boost::json::object& document);

} // namespace eventd::runtime::access
