// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>

#include "storage/model/error.hpp"
#include "storage/model/fingerprint_log.hpp"
#include "storage/rocks/database.hpp"

namespace eventd::storage {

/// Says which fingerprints are left of a channel's removed events. It is a
/// cursor row, which the leader stores before each trim.
struct removal_record {
  static constexpr std::string_view row_prefix = "removed/";

  /// It covers the events below this offset. If the log starts later, the
  /// cluster has had a node before 0.14.0, and only an index may have the rest.
  log_offset end;
  /// The fingerprint log has those that were stored after this wall time.
  log_time lost_until;
  dedup_loss cause = dedup_loss::expiry;

  static std::string row_of(channel_id channel);

  /// Returns an empty record for an empty or damaged row.
  static removal_record decode(std::string_view row);

  /// The same from the disk. Blocks.
  static removal_record load(const database& from, shard_id shard,
                             channel_id channel);

  std::string encode() const;

  void note_loss(log_time until, dedup_loss why) {
    if (until > lost_until)
      *this = {end, until, why};
  }

  bool operator==(const removal_record&) const = default;
};

/// The cursor row with the fingerprints of a channel's erased events.
inline constexpr std::string_view erased_keys_prefix = "erased/";

inline std::string erased_keys_row(channel_id channel) {
  return std::string{erased_keys_prefix} + std::to_string(channel.value);
}

/// That row has the secret, and the keys are spread over so many more rows.
inline constexpr size_t erased_key_pages = 256;

inline std::string erased_keys_row(channel_id channel, size_t page) {
  return erased_keys_row(channel) + '/' + std::to_string(page);
}

inline constexpr std::string_view seal_prefix = "sealed/";

/// Names the cursor row that a log has once its channel has moved.
inline std::string seal_row(channel_id channel) {
  return std::string{seal_prefix} + std::to_string(channel.value);
}

inline constexpr std::string_view holds_prefix = "holds/";

/// Names the cursor row that a channel has once it is an event store.
inline std::string holds_row(channel_id channel) {
  return std::string{holds_prefix} + std::to_string(channel.value);
}

inline constexpr std::string_view spilled_prefix = "spilled/";

/// Names a cursor row with copies of failed events. The numbers have no gaps.
inline std::string spilled_row(channel_id channel, size_t number) {
  return std::string{spilled_prefix} + std::to_string(channel.value) + '/'
         + std::to_string(number);
}

} // namespace eventd::storage
