// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>

namespace eventd::runtime {

/// Returns the id that the linker has given this program, in hexadecimal.
std::string build_id();

/// From now on, a crash or failed assertion writes the version, the build id
/// and a stack to standard error, in the form that tools/symbolize reads. The
/// process then dies of the same signal. Call it before the first thread
/// starts.
void report_crashes(std::string_view version);

} // namespace eventd::runtime
