// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string_view>

namespace eventd::eventctl {

/// Returns the script `tools/debian/completion`. The build generates this.
std::string_view bash_completion();

} // namespace eventd::eventctl
