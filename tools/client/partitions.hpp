// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/client/command_line.hpp"
#include "tools/client/event_stream.hpp"

/// Channels with several partitions. A tool first reads without naming one, as
/// every server understands, and learns their number from the refusal.
namespace eventd::tools {

/// Adds `--partition`.
void add_partition_flag(command to, std::optional<int64_t>& out,
                        const std::string& about);

/// For the routes in which an offset without a partition is of the sealed log.
inline std::string partition_or_none(std::optional<int64_t> partition) {
  return partition >= 0 ? std::to_string(*partition) : "";
}

/// Asks for the number of partitions. Returns 0 if there is only one, or if the
/// server does not answer. Blocking: one request.
uint32_t count_partitions(http_client& server, const channel_name& channel);

/// The offsets that a range covers in one partition, or in the sealed log.
struct partition_span {
  int64_t partition = 0;
  std::string epoch = {};
  uint64_t first = 0;
  uint64_t end = 0;
  /// Retention may move `first` while other partitions are read.
  bool is_from_earliest = false;
  uint64_t removed = 0; ///< As in `runtime::read_account`.

  /// Returns `first` as the parameter `from`.
  std::string from() const {
    return is_from_earliest ? "earliest" : std::to_string(first);
  }

  /// Returns the range with its start in this partition.
  event_range start_of(event_range range) const {
    range.partition = partition;
    range.from = from();
    range.epoch = epoch;
    return range;
  }

  uint64_t size() const { return end > first ? end - first : 0; }

  friend bool operator==(const partition_span&, const partition_span&)
    = default;
};

/// Finds `from` and `to` of the range in each partition, as they are now.
/// If the channel has moved, the sealed log comes first, and has the offsets.
/// Blocking: up to two requests for each partition.
/// @errors `ec::invalid_request` if one of them is an offset; the server's
result<std::vector<partition_span>> find_spans(http_client& server,
                                               const channel_name& channel,
                                               const event_range& range,
                                               uint32_t partitions);

} // namespace eventd::tools
