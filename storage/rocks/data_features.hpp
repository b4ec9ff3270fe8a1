// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "storage/codec/entry.hpp"

/// Data that older versions of eventd would misread. Before the database stores
/// such data, it creates an empty family as a mark. No version opens a database
/// with a family that it does not know.
namespace eventd::storage {

class database;

/// A set of features, one bit each.
using feature_set = uint32_t;

struct data_feature {
  feature_set bit;
  uint32_t since; ///< 4 means that 0.4.0 is the first version that reads it.
  std::string_view description;

  /// Returns the name of the family. Older versions show it when they refuse.
  std::string mark() const;
};

inline constexpr data_feature later_feature{
  1, 4, "delayed events, or channels in an engine"};
inline constexpr data_feature source_feature{2, 5,
                                             "events that a source has parked"};
inline constexpr data_feature queue_feature{
  4, 7, "messages that a queue has spilled, or more than 32 bindings"};
inline constexpr data_feature timer_feature{
  8, 8, "delayed events that were replaced or sent early"};
inline constexpr data_feature deployment_feature{
  16, 11, "queues with x-max-priority, AmqpUsers, or QueuePolicies"};
inline constexpr data_feature retention_feature{
  32, 14,
  "the annotation eventd.dev/protect, durations such as forever or 30d in "
  "annotations, channels that have moved into an engine, moved branches of a "
  "Parallel, erased events, or fingerprints of removed events that a dedup "
  "window needs"};

inline constexpr data_feature spill_feature{
  1024, 15,
  "failed events that have outlived the default retention, or moved steps of "
  "a Sequence"};

inline constexpr std::array data_features{
  later_feature,      source_feature,    queue_feature, timer_feature,
  deployment_feature, retention_feature, spill_feature};

inline constexpr std::string_view feature_mark_prefix = "data of eventd ";

/// These names of a cursor and a resource belong to `queue_feature`.
inline constexpr const char* aside_row_prefix = "aside/";
inline constexpr std::string_view binding_row_prefix = "bindings.eventd.dev/";

/// Returns the features of a log entry, given its header and its payload.
inline feature_set features_of_entry(std::string_view header,
                                     std::string_view payload) {
  if (header.size() < record_header_bytes || payload.size() < 2
      || static_cast<entry_type>(header[1]) != entry_type::command)
    return 0;
  switch (static_cast<payload_kind>(payload[0])) {
  case payload_kind::events:
    // This is the top byte of the channel id, which has `fingerprint_log_bit`.
    if (payload.size() > 7
        && (static_cast<uint8_t>(payload[7]) >= 0x80
            || payload[blanks_flag_at] != 0))
      return retention_feature.bit;
    // Its codec says whether they have waited.
    return payload[1] == 0 ? 0 : later_feature.bit;
  case payload_kind::schedule_events:
  case payload_kind::unschedule_events:
    return later_feature.bit;
  case payload_kind::replace_events:
    return timer_feature.bit;
  case payload_kind::erase_events:
    return retention_feature.bit;
  default:
    return 0;
  }
}

/// The same for a whole record.
feature_set features_of_entry(std::string_view record);

feature_set features_of_cursor(std::string_view name, channel_id channel,
                               std::string_view cursor);

/// Returns the features of a row of the family `state`.
feature_set features_of_state(std::string_view key, std::string_view value);

/// The same for all of its rows. Blocks.
result<feature_set> features_of_state(const database& db);

} // namespace eventd::storage
