// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>

#include "runtime/extensions/engine/kafka/topics.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime::engine::kafka {

namespace {

offset_list list_of(const std::string& topic, int32_t partition,
                    int64_t offset) {
  offset_list made{rd_kafka_topic_partition_list_new(1)};
  rd_kafka_topic_partition_list_add(made.get(), topic.c_str(), partition)
    ->offset = offset;
  return made;
}

} // namespace

/// `rd_kafka_query_watermark_offsets` would ignore its timeout before 2.3.
result<int64_t> topic_admin::offset_at(const std::string& topic,
                                       int32_t partition, int64_t time) {
  constexpr milliseconds lookup{1'000};
  if (last_leader(topic, partition) < 0)
    EVENTD_TRY(leaders(topic));
  for (auto end = clock::now() + max_wait - lookup;;) {
    auto list = list_of(topic, partition, time);
    auto code
      = rd_kafka_offsets_for_times(client_.get(), list.get(), ms_until(end));
    code = first_error(code, list.get());
    if (!code)
      return list->elems->offset;
    // The partition may have moved, or the topic may be gone.
    auto found = leaders(topic, lookup);
    if (!found && found.error() != ec::unreachable)
      return found.error();
    if (clock::now() >= end || brokers_.is_closing)
      return lacks_leader(topic, partition)
        .value_or(brokers_.explain(code, the_topic(topic)));
    std::this_thread::sleep_for(milliseconds{100});
  }
}

result<actors::log_bounds> topic_admin::bounds(const std::string& topic,
                                               int32_t partition) {
  auto start = offset_at(topic, partition, RD_KAFKA_OFFSET_BEGINNING);
  auto end = EVENTD_TRY(start ? offset_at(topic, partition, RD_KAFKA_OFFSET_END)
                              : start);
  if (*start < 0 || end < 0)
    return brokers_.explain(RD_KAFKA_RESP_ERR_OFFSET_NOT_AVAILABLE,
                            the_topic(topic));
  return actors::log_bounds{
    log_offset{static_cast<uint64_t>(std::min(*start, end))},
    log_offset{static_cast<uint64_t>(end)}, 0, refusals.find(topic, partition)};
}

/// A new leader reports no end offset until its followers have all its records
/// (KIP-207), so it hides nothing.
bool topic_admin::waits_for_followers(const std::string& topic,
                                      int32_t partition, int32_t broker) {
  if (!leaders(topic))
    return true;
  auto known = recall(topic);
  auto index = static_cast<size_t>(partition);
  return index < known.leaders.size() && known.leaders[index] == broker
         && (known.replicas[index].in_sync > 1
             || lacks_replicas(topic, partition));
}

bool topic_admin::lacks_replicas(const std::string& topic, int32_t partition) {
  auto known = recall(topic);
  auto index = static_cast<size_t>(partition);
  return index < known.replicas.size()
         && known.replicas[index].in_sync
              < replicas_needed(known.all, known.replicas[index]);
}

result<log_offset> topic_admin::locate(const std::string& topic,
                                       int32_t partition, log_time when) {
  // The end comes first. Otherwise we could skip what is stored in between.
  auto all = EVENTD_TRY(bounds(topic, partition));
  auto found = EVENTD_TRY(
    offset_at(topic, partition,
              static_cast<int64_t>(std::min<uint64_t>(when.value, INT64_MAX))));
  return found < 0 ? all.end : log_offset{static_cast<uint64_t>(found)};
}

result<std::optional<log_offset>>
topic_admin::position_of(const std::string& topic, int32_t partition,
                         const std::string& group) {
  // A consumer joins its group only when it subscribes.
  client visitor{brokers_,
                 RD_KAFKA_CONSUMER,
                 {{"group.id", group}, {"enable.auto.commit", "false"}}};
  EVENTD_TRY(visitor.start());
  auto list = list_of(topic, partition, RD_KAFKA_OFFSET_INVALID);
  auto code = rd_kafka_committed(visitor.get(), list.get(),
                                 static_cast<int>(max_wait.count()));
  code = first_error(code, list.get());
  if (code)
    return brokers_.explain(code, "the consumer group \"" + group + '"');
  std::optional<log_offset> made;
  if (list->elems->offset >= 0)
    made = log_offset{static_cast<uint64_t>(list->elems->offset)};
  return made;
}

} // namespace eventd::runtime::engine::kafka
