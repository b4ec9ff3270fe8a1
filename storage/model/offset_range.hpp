// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "storage/model/units.hpp"

namespace eventd::storage {

/// The offsets from `first` up to, but not including, `end`.
struct offset_range {
  log_offset first;
  log_offset end;

  uint64_t size() const { return end - first; }
  bool operator==(const offset_range&) const = default;
};

} // namespace eventd::storage
