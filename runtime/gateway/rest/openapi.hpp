// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>

namespace eventd::runtime {

/// Returns docs/reference/openapi.yaml. The build generates this function.
std::string_view openapi_yaml();

/// Returns that document as JSON. The first call takes some time. Threads: any.
const std::string& openapi_json();

} // namespace eventd::runtime
