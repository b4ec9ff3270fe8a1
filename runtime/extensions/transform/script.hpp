// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string_view>

namespace eventd::runtime {

/// Returns the CommonJS script that Node runs for an EventTransform.
/// node/main.ts says how to call it, and node/bundle.mjs writes the definition.
std::string_view transform_script();

} // namespace eventd::runtime
