// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>

/// Which variables a manifest may set. Pure; never blocks.
namespace eventd::actors {

/// Returns why a container cannot have this variable, or an empty text if it
/// can. A program runs as eventd's own user, so it may have fewer than an
/// image.
std::string problem_of_variable(std::string_view name, bool as_image = false);

} // namespace eventd::actors
