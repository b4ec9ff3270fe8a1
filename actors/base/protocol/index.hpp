// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "actors/base/protocol/messages.hpp"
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

  /// Returns the subjects of which an event must have one, or null. It also
  /// returns null if they are so many that a scan is faster than a table.
  const std::vector<std::string>* subjects() const {
    constexpr size_t subjects_max = 64;
    for (const auto& [attribute, values] : terms)
      if (attribute == storage::column::subject && values.size() <= subjects_max
          && std::ranges::find(values, "") == values.end())
        return &values;
    return nullptr;
  }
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
  log_offset first; ///< Below the log's start if it has removed events.
  /// The index lacks events up to this wall time that no `removal_record`
  /// covers. 0: it lacks none.
  log_time unrecorded_until = {};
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
  bool reads_log = false;     ///< The answer has the events, too.
  bool skips_damage = false;  ///< Unreadable events count as missing.
  log_offset near_block = {}; ///< As in the last answer; it saves a search.
};

/// Asks for the next block of a fingerprint log.
struct block_query {
  /// The block has the first events of `window.log` that are in the window.
  window_query window;
  /// Where the last block ends, and its secret. Without a secret, the READER
  /// looks both up.
  log_offset kept_end;
  std::optional<storage::index_secret> secret;
  log_offset blocks_end; ///< Of the fingerprint log.
  bool skips_damage = false;
};

struct next_block {
  std::string record; ///< Empty if no fingerprint is needed up to `end`.
  log_offset end;
  storage::index_secret secret = {};
  channel_time time = {};         ///< Of its last event.
  log_time expired_until = {};    ///< Of the last event that it has left out.
  log_time unrecorded_until = {}; ///< As in `window_plan`.
};

} // namespace eventd::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::storage::channel_time)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::window_query)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::window_plan)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::rows_query)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::block_query)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::next_block)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::storage::index_run)
