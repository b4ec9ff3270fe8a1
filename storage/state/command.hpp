// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "storage/codec/entry.hpp"
#include "storage/model/bytes.hpp"
#include "storage/model/error.hpp"
#include "storage/model/offset_range.hpp"
#include "storage/model/scheduled.hpp"
#include "storage/model/units.hpp"

/// Entries of a shard's log that are not events: what changes its state.
namespace eventd::storage {

/// A channel begins to exist in this shard.
struct open_channel {
  channel_id id;
  incarnation epoch;
  std::string namespace_name;
  std::string name;
  bool in_memory = false;
};

/// A channel ends; its events are hidden at once and reclaimed later.
struct close_channel {
  channel_id id;
};

/// Events below `start` are hidden at once and reclaimed later.
struct trim_channel {
  channel_id id;
  log_offset start;         ///< First offset of an entry, or the end.
  uint64_t bytes_below = 0; ///< Payload bytes of all entries below it.
};

/// These events are hidden at once, and blanked by the next erasure.
struct erase_events {
  channel_id id;
  std::vector<offset_range> ranges; ///< Ascending.
};

/// In place of a channel: the cursor belongs to none, so it outlives them all.
/// The position of a source is kept like this.
inline constexpr channel_id no_channel{UINT32_MAX};

/// Newest cursors of some subscriptions; an empty cursor removes it.
struct put_cursors {
  struct row {
    std::string subscription_uid;
    channel_id channel;
    std::string cursor;
  };
  std::vector<row> rows;
};

/// Writes one resource (shard 0). Key: "plural.group/namespace/name".
struct put_resource {
  std::string key;
  std::string document; ///< JSON.
  /// All channel ids below this one are used up. Never goes back.
  uint64_t channel_ids_end = 0;
};

/// Removes one resource (shard 0).
struct remove_resource {
  std::string key;
};

/// Events stop waiting. If they enter eventd's own log, this is part of their
/// entry.
struct unschedule_events {
  struct item {
    due_key key;
    event_hash hash = {};
    uint64_t bytes = 0; ///< As `scheduled_bytes` counts them.
  };
  channel_id id;
  raft_index version; ///< Of the `schedule_totals` that its proposer has seen.
  due_key floor;      ///< None of the other events has a lower key.
  std::vector<item> events;
};

/// Events begin to wait for their time. Of their keys, only the time counts.
struct schedule_events {
  channel_id id;
  raft_index version; ///< As in `unschedule_events`.
  std::vector<scheduled_event> events;
  /// These are removed first. Nodes before protocol 10 cannot read any.
  std::vector<unschedule_events::item> replaced = {};
};

using command = std::variant<open_channel, close_channel, trim_channel,
                             put_cursors, put_resource, remove_resource,
                             schedule_events, unschedule_events, erase_events>;

/// A command as the payload of a log entry; its first byte tells it from a
/// batch of events. Layout: docs/internals/storage-format.md.
std::string encode(const command& x);

/// @errors `ec::corrupt_record`, `ec::format_too_new`
result<command> decode_command(std::string_view payload);

/// Returns the command in an entry of events that has one.
/// @errors as `decode_command`
result<unschedule_events> command_in(std::string_view payload,
                                     const events_header& header);

struct schedule_version {
  channel_id id;
  raft_index version;
};

/// Returns what an encoded command expects, if it changes the events that wait.
std::optional<schedule_version> version_in(std::string_view bytes);

void put_due_key(std::string& out, const due_key& x);
due_key take_due_key(byte_reader& in);

} // namespace eventd::storage
