// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>

/// The parts of a line that shows progress. Pure.
namespace eventd::tools {

/// 1234567 as "1.2 M", 950 as "950".
std::string short_number(double x);

/// 75 000 ms as "1 min 15 s".
std::string short_duration(int64_t ms);

/// 1234567 as "1.2 MB".
std::string short_bytes(double x);

/// A part from 0 to 1 as "[=====>    ] 52%  ", or without the bar.
std::string progress_bar(double part, bool with_bar);

} // namespace eventd::tools
