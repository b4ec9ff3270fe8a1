// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <string>

#include "actors/control/runner/topic_table.hpp"
#include "actors/objects/store/edit.hpp"

namespace eventd::actors {

/// Makes a log known to the shards of so many partitions.
using shard_opener = std::function<term_task<>(const channel_info&, uint32_t)>;

/// Returns for how long the senders of a log's sources retry, or 0.
using retry_window_finder = std::function<int64_t(const log_part&)>;

/// Checks that a log can move into an engine, and creates its topic unless it
/// is a dry run. The request's body has `engine`, and may have `partitions` and
/// `replicas`. Storing the edit is what moves the log (decision 76). Its
/// warnings say what the channel loses.
/// @errors `ec::conflict` if the log or the engine is not suitable
term_task<edit> plan_log_move(const controller_core& core, topic_table& topics,
                              std::string key, object_request request,
                              shard_opener open,
                              retry_window_finder retry_window_ms);

} // namespace eventd::actors
