// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <cstdint>

namespace eventd {

/// Exponential backoff: `first` doubled `doublings` times, but at most `max`.
/// Works on numbers and on durations, and never overflows.
/// @pre `first` is not negative
template <class T>
constexpr T backoff(T first, T max, uint64_t doublings) {
  for (; doublings > 0 && first > T{} && first < max; --doublings)
    first = first > max / 2 ? max : first * 2;
  return std::min(first, max);
}

} // namespace eventd
