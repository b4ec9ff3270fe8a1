// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "runtime/base/observe/metrics.hpp"

namespace eventd::runtime {

/// Returns a sentence for each certificate that has expired, or will within 30
/// days. The sentences change once a day. Pure.
std::vector<std::string> certificate_warnings(const certificate_ends& ends,
                                              int64_t now_s);

} // namespace eventd::runtime
