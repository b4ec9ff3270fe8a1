// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>

namespace eventd {

/// Which rows of a shard's applied state are copied. Nodes send these numbers.
enum class state_part : uint8_t {
  whole,    ///< Nodes before protocol version 9 know no other part.
  resident, ///< The rows in a replica's memory: all but the waiting events.
  channels, ///< Only where each channel starts.
  waiting,  ///< One page of the waiting events.
};

constexpr bool is_valid(state_part x) {
  return x <= state_part::waiting;
}

} // namespace eventd
