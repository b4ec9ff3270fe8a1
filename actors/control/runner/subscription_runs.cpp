// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/runner/subscription_runs.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "actors/base/protocol/group_target.hpp"
#include "actors/base/protocol/partition.hpp"
#include "actors/cluster/cluster_clock.hpp"
#include "actors/control/runner/filter_edits.hpp"
#include "actors/kind/messaging/replay.hpp"
#include "storage/model/calendar.hpp"

namespace eventd::actors {

namespace {

uint64_t first_partitions_of(const json::object& document) {
  return number_at(document, "status.eventd.firstPartitions");
}

/// Makes the start of a whole Subscription that of one log. A partition that a
/// list of offsets leaves out is read from its earliest event. The sealed log
/// lies before all that a list names, so it is skipped.
void narrow_start(subscription_spec& spec, const log_part& log,
                  std::optional<uint32_t> partition, bool is_older) {
  auto offsets = std::exchange(spec.start_offsets, {});
  auto own = offsets.find(partition.value_or(sealed_partition));
  // Before a move, the channel's own log was its partition 0.
  if (own == offsets.end() && !partition && (!log.engine || is_older))
    own = offsets.find(0);
  if (own != offsets.end())
    spec.start_value = static_cast<int64_t>(own->second);
  else if (!partition && (!offsets.empty() || spec.start == start_kind::group))
    spec.start = start_kind::latest;
  else if (spec.start == start_kind::offset
           && (!offsets.empty() || (partition && log.has_moved())))
    spec.start = start_kind::earliest;
}

} // namespace

std::vector<subscription_run> runs_of(const subscription_spec& spec,
                                      const log_part& log,
                                      const json::object& document,
                                      size_t shards) {
  auto ranges = ranges_of(document);
  size_t senders = std::ranges::count_if(ranges, [](const auto& x) {
    return x.first && x.second.from < x.second.end;
  });
  if (senders == 0)
    senders = log.engine ? log.engine->partitions : 1;
  auto first = first_partitions_of(document);
  auto is_older = predates_move(log, document);
  std::vector<subscription_run> parts;
  for (const auto& each : log.partitions(shards)) {
    auto& part = parts.emplace_back(subscription_run{spec, each.shard});
    auto& own = part.spec;
    auto partition = partition_in(each.name);
    narrow_start(own, log, partition, is_older);
    own.earlier_filters = earlier_filters_in(document, parts.size() - 1);
    // The range of a log that the Replay does not name is empty.
    if (auto& replay = own.replay)
      replay
        = replay_spec{ranges[partition],
                      partition ? partition_name(replay->through, *partition)
                                : replay->through};
    if (!partition)
      continue;
    own.uid = partition_name(spec.uid, *partition);
    own.name = partition_name(spec.name, *partition);
    own.channel = each.name;
    if (spec.rate > 0)
      own.rate = std::max<uint32_t>(spec.rate / senders, 1);
    if (number_at(document, "spec.parallel") > 0)
      own.max_in_flight = std::max<uint32_t>(spec.max_in_flight / senders, 1);
    // All events of a partition that was added are newer than the object.
    if (is_older
        || (first > 0 && *partition >= first && own.start != start_kind::time))
      own.start = start_kind::earliest;
    if (log.has_moved())
      part.sealed_shard = log.info.shard;
  }
  return parts;
}

result<void> check_start(const subscription_spec& spec, const log_part& log,
                         const json::object& document) {
  auto count = log.engine ? log.engine->partitions : 1;
  if (spec.start != start_kind::offset || !log.opened
      || first_partitions_of(document) > 0)
    return {};
  auto refuse = [](const std::string& why) {
    return failure{ec::invalid_resource, "eventd.dev/start " + why,
                   start_field};
  };
  for (const auto& [partition, offset] : spec.start_offsets)
    if (partition == sealed_partition ? !log.has_moved() : partition >= count)
      return refuse(partition == sealed_partition
                      ? "names a sealed log, but the channel has not moved"
                      : fmt::format("names the partition {}, but the channel "
                                    "has only {}",
                                    partition, count));
  return {};
}

result<void> check_sealed_start(const subscription_spec& spec, log_offset end) {
  auto named = spec.start_offsets.find(sealed_partition);
  auto offset = named != spec.start_offsets.end() ? named->second
                : spec.start_offsets.empty()
                  ? static_cast<uint64_t>(spec.start_value)
                  : 0;
  if (offset <= end.value)
    return {};
  return failure{
    ec::invalid_resource,
    fmt::format(
      "eventd.dev/start has the offset {}, but the channel moved at "
      "offset {}; for later events, name the partitions, as in 0=12,1=7",
      offset, end.value),
    start_field};
}

result<std::string> check_start_offsets(const subscription_spec& spec,
                                        std::span<const log_offset> ends) {
  constexpr auto advice
    = "to continue where a Subscription stood, use its status.eventd.position, "
      "such as 0=12,1=7";
  for (const auto& [partition, offset] : spec.start_offsets)
    if (partition < ends.size() && offset > ends[partition].value)
      return failure{
        ec::invalid_resource,
        fmt::format("eventd.dev/start has the offset {} for partition {}, "
                    "which ends at {}",
                    offset, partition, ends[partition].value),
        start_field};
  auto offset = static_cast<uint64_t>(spec.start_value);
  if (auto last = std::ranges::max(ends).value; offset > last)
    return failure{ec::invalid_resource,
                   fmt::format("eventd.dev/start has the offset {}, but no "
                               "partition goes beyond {}{}{}",
                               offset, last, ends.size() > 1 ? "; " : "",
                               ends.size() > 1 ? advice : ""),
                   start_field};
  if (offset == 0 || ends.size() == 1)
    return std::string{};
  return fmt::format("it skips the first {} offsets in each of the {} "
                     "partitions; {}",
                     offset, ends.size(), advice);
}

bool predates_move(const log_part& log, const json::object& document) {
  auto created_ms
    = parse_time(string_at(document, "metadata.creationTimestamp"));
  // The clocks of two leaders may differ.
  return log.has_moved() && first_partitions_of(document) == 0
         && (!created_ms
             || *created_ms <= log.engine->moved_ms + clock_skew_ms_max);
}

json::object start_in_engine(const status_frame& in,
                             const subscription_spec& spec,
                             const engine_binding& topic) {
  auto first = number_at(in.old_status, "eventd.firstPartitions");
  json::object own{{"firstPartitions", first > 0 && first < topic.partitions
                                         ? first
                                         : topic.partitions}};
  // One that an older eventd has started has no such time.
  if (spec.start == start_kind::latest && topic.has_offsets()
      && (first == 0 || spec.start_value > 0))
    own["startTime"] = to_rfc3339(first == 0 ? in.now_ms : spec.start_value);
  return own;
}

std::string broken_order_of(const subscription_spec& spec,
                            const engine_binding& topic) {
  if (topic.partitions < 2)
    return {};
  auto why = "the channel has " + std::to_string(topic.partitions)
             + " partitions, so only events with the same partitionkey ";
  if (spec.ordering == delivery_ordering::ordered)
    return why
           + (topic.partitions_by_subject ? "or, without one, the same subject "
                                          : "")
           + "stay in order";
  if (spec.ordering == delivery_ordering::by_key && !topic.partitions_by_subject
      && group_target_of(spec.subscriber_uri))
    return why + "stay in order; in this topic, the same subject is not enough";
  return {};
}

} // namespace eventd::actors
