// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>

#include "actors/control/runner/topic_table.hpp"
#include "actors/objects/store/edit.hpp"

namespace eventd::actors {

struct planned_move {
  edit change; ///< Its warnings say what the channel loses.
  uint32_t partitions = 0;
  bool is_ready = false; ///< The topic exists, and the edit is to be stored.
};

/// Checks that a log can move into an engine, and creates its topic unless it
/// is a dry run. The request's body has `engine`, and may have `partitions` and
/// `replicas`. Storing the edit is what moves the log (decision 76).
/// @errors `ec::conflict` if the log or the engine is not suitable
term_task<planned_move> plan_log_move(const controller_core& core,
                                      topic_table& topics, std::string key,
                                      object_request request);

} // namespace eventd::actors
