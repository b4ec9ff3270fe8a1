// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>

#include "actors/base/object/document.hpp"

namespace eventd::actors {

/// Returns JSON with sorted keys, so that equal values have equal texts.
std::string canonical_json(const json::value& given);

} // namespace eventd::actors
