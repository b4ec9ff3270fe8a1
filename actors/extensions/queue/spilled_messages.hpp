// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <string>
#include <vector>

#include "actors/extensions/queue/message_line.hpp"
#include "storage/rocks/data_features.hpp"

namespace eventd::limits {

/// The messages that one queue sets aside, unless it has only one; those of a
/// namespace; and all that one node leads. Every node has them in memory.
/// Further ones keep the log from being trimmed.
inline constexpr uint64_t queue_spilled_bytes_max = uint64_t{12} << 20;
inline constexpr uint64_t namespace_spilled_bytes_max = uint64_t{16} << 20;
inline constexpr uint64_t queues_spilled_bytes_max = uint64_t{24} << 20;

} // namespace eventd::limits

namespace eventd::actors {

/// With the uid of a Queue, this names the cursor row of its
/// `spilled_messages`.
using storage::aside_row_prefix;

/// Copies of the old open messages of a queue. They are stored beside its
/// cursor, so that the consumed messages behind them can leave the log. Only
/// the cursor says whether a message is done. Pure.
class spilled_messages {
public:
  /// @errors `ec::corrupt_record`
  static result<spilled_messages> decode(std::string_view row);
  /// For each message: [offset][wall time][string: record], with varints.
  /// Two rows, one after the other, are a row with the messages of both.
  std::string encode() const;

  const std::map<uint64_t, event_batch>& all() const { return all_; }
  /// About what they take in memory.
  uint64_t bytes() const { return bytes_; }

  /// Copies the first event, unless that takes more than `room` bytes.
  bool add(const event_batch& events, uint64_t room);

  /// Drops the messages that are not in the set, and returns whether any was.
  bool keep_only(const offset_set& offsets);

  /// Returns the first unfinished message that only the log has, or the end.
  uint64_t first_in_log(const message_line& line) const;

  /// Returns the next messages below `end` that keep finished ones in the log.
  std::vector<uint64_t> plan(const message_line& line, uint64_t end) const;

private:
  std::map<uint64_t, event_batch> all_;
  uint64_t bytes_ = 0;
};

} // namespace eventd::actors
