// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <string>

#include "storage/model/words.hpp"

/// While a node prepares a backup, the leaders trim no log (decision 25). The
/// node asks for that with a cursor row in each shard, which holds the time.
namespace eventd::actors {

inline constexpr const char* trim_pause_prefix = "backup/";

/// A pause ends by itself after this time, in case its node has failed.
inline constexpr uint64_t trim_pause_ms = 120'000;

inline std::string trim_pause_row(uint64_t node) {
  return trim_pause_prefix + std::to_string(node);
}

/// The clock of the node that wrote the row may be ahead of this one.
inline bool pauses_trims(std::string_view row, uint64_t now_ms) {
  auto at_ms = parse_number(row);
  return at_ms
         && std::max(*at_ms, now_ms) - std::min(*at_ms, now_ms) < trim_pause_ms;
}

} // namespace eventd::actors
