// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>

#include "storage/model/units.hpp"

namespace eventd::actors {

/// The offsets of one log that a replay sends.
struct replay_range {
  incarnation epoch;
  log_offset from;
  log_offset end; ///< Not one of them.
};

/// Makes a SUBSCRIPTION a replay.
struct replay_spec : replay_range {
  std::string through; ///< The name of the SUBSCRIPTION that it stands in for.
};

} // namespace eventd::actors
