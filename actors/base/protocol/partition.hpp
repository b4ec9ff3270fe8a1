// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "storage/model/error.hpp"
#include "storage/model/units.hpp"
#include "storage/model/words.hpp"

/// Each partition of a channel in an engine is a log of its own, and has a
/// SUBSCRIPTION for each Subscription. Their names and uids are those of the
/// objects, with a space and the number: "orders 3". No user can write such a
/// name, and none is shown one. A channel that has moved into an engine also
/// keeps its own log, which is sealed, under the plain names. Pure.
namespace eventd::actors {

/// The most partitions of one channel. eventd refuses a topic with more.
inline constexpr uint32_t partitions_max = 1'024;

/// Stands for the sealed log where a partition's number is expected.
inline constexpr uint32_t sealed_partition = UINT32_MAX;

inline std::string partition_name(std::string_view whole, uint32_t partition) {
  return std::string{whole} + ' ' + std::to_string(partition);
}

/// Returns "orders" for both "orders 3" and "orders".
constexpr std::string_view whole_name(std::string_view name) {
  return name.substr(0, name.find(' '));
}

/// Returns 3 for "orders 3", and nothing for "orders".
inline std::optional<uint32_t> partition_in(std::string_view name) {
  take_word(name);
  auto number = parse_number(name);
  if (!number)
    return {};
  return static_cast<uint32_t>(*number);
}

/// Adds the offset in one log to a position such as "sealed=40,0=12,1=7", which
/// `eventd.dev/start` takes.
inline void add_to_position(std::string& position, std::string_view log,
                            log_offset offset) {
  auto partition = partition_in(log);
  position += (position.empty() ? "" : ",")
              + (partition ? std::to_string(*partition) : "sealed") + '='
              + std::to_string(offset.value);
}

/// The id of a partition exists only in memory. Its cursors are stored under
/// the id of its channel.
constexpr channel_id partition_id(channel_id whole, uint32_t partition) {
  return channel_id{whole.value | (uint64_t{partition} + 1) << 32U};
}

constexpr channel_id whole_id(channel_id x) {
  return channel_id{x.value & UINT32_MAX};
}

/// The `reason` of a refusal by a log that has never reached its engine.
inline constexpr const char* awaits_engine = "engine";

/// The error for a request that must name a partition, and names none that
/// exists.
inline failure needs_partition(uint32_t partitions) {
  auto last = std::to_string(partitions - 1);
  failure made{ec::invalid_request,
               partitions == 1
                 ? "the channel has only the partition 0"
                 : "the channel has " + std::to_string(partitions)
                     + " partitions: name one of them, from 0 to " + last,
               "partition"};
  made.partitions = partitions;
  return made;
}

/// The `reason` of `end_of_sealed_log`.
inline constexpr const char* log_has_moved = "Moved";

/// The error for a reader that wants more than a sealed log has.
/// @param partitions 0 if their number is not known
inline failure end_of_sealed_log(log_offset end, uint32_t partitions = 0) {
  failure why{ec::epoch_mismatch,
              "the channel has moved into an engine at offset "
                + std::to_string(end.value) + ": to go on, read "
                + (partitions == 1 ? "partition 0" : "each of its partitions")
                + " from the earliest event, without the old epoch",
              because{log_has_moved}};
  why.partitions = partitions;
  return why;
}

} // namespace eventd::actors
