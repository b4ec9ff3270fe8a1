// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>
#include <cstdint>

#include "storage/model/offset_range.hpp"
#include "storage/model/units.hpp"

namespace eventd::actors {

/// What retention must know of a subscription's stored cursor.
struct cursor_needs {
  log_offset pending; ///< The first event that is not finished.
  log_offset start;   ///< It has never had the events below this.
  /// Changes whenever it has other failed events.
  std::array<uint64_t, 3> failure_counts = {};
  /// Has the failed events of which there is no record.
  storage::offset_range lacking = {};
};

} // namespace eventd::actors
