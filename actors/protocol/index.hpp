// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <vector>

#include "actors/protocol/messages.hpp"
#include "storage/index/run.hpp"
#include "storage/log/log_clock.hpp"

/// Requests that use a node's lookup index. None of them leaves the node.
namespace eventd::actors {

/// Describes the only events that a reader can want. They fulfil all terms.
struct event_lookup {
  struct term {
    storage::column attribute;
    std::vector<std::string> values; ///< Any of them. "" stands for none.
  };

  std::vector<term> terms; ///< The most selective comes first.
};

using storage::channel_time;

/// Asks where a dedup window begins.
struct window_query {
  channel_info channel;
  storage::offset_range log;
  log_time last_stored_at;
  int64_t window_ms = 0;
  channel_time now;
  uint64_t events_max = 0; ///< As many as the memory can hold.
};

struct window_plan {
  log_offset first; ///< Below the log's start if the index has removed events.
  /// Events up to this wall time may be missing from both the log and the
  /// index. 0: none are.
  log_time removed_until = {};
  log_time cut_until = {}; ///< The same for those beyond `events_max`.
};

/// Asks for the fingerprints and times of the first events in a range. The
/// answer begins later if nothing is left of them, and may then be empty.
struct rows_query {
  channel_info channel;
  storage::offset_range range;
  /// Only the last row needs to be complete. Of the others, the low 64 bits of
  /// the fingerprints are enough.
  bool is_brief = false;
};

} // namespace eventd::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::storage::channel_time)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::window_query)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::window_plan)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::rows_query)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::storage::index_run)
