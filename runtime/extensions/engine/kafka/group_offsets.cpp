// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/engine/kafka/group_offsets.hpp"

#include "storage/model/try.hpp"

namespace eventd::runtime::engine::kafka {

namespace {

/// Nobody deletes, creates and fills a topic in less time.
constexpr milliseconds verify_pause{100};

} // namespace

std::span<rd_kafka_topic_partition_t>
items_of(rd_kafka_topic_partition_list_t& list) {
  return {list.elems, static_cast<size_t>(list.cnt)};
}

group_offsets::group_offsets(cluster& brokers, const actors::inbox_plan& plan,
                             actors::inbox_page& update)
  : brokers_(brokers), plan_(plan), update_(update) {
  for (const auto& topic : plan_.names)
    for (const auto* verb : {"awaits", "reads"})
      if (plan_.known.contains(mark(verb, topic)))
        known_.insert(mark(verb, topic));
  update_.known = known_;
}

std::string group_offsets::mark(const char* verb,
                                const std::string& topic) const {
  return plan_.group + ' ' + verb + ' ' + topic;
}

void group_offsets::note_position(const topic_partition& x) {
  if (!witnesses_.insert(x).second)
    return;
  known_.erase(mark("awaits", x.first));
  known_.insert(mark("reads", x.first));
  update_.known = known_;
}

failure group_offsets::explain(rd_kafka_resp_err_t code) {
  auto why
    = brokers_.explain(code, "the consumer group \"" + plan_.group + '"');
  return why == ec::not_found ? brokers_.explain(code, "one of the topics")
                              : why;
}

result<void> group_offsets::check_topics(client& member,
                                         const std::atomic<bool>& is_closed) {
  result<void> done;
  for (const auto& topic : plan_.names) {
    if (is_closed)
      return closed();
    auto found = member.leaders(topic);
    if (found)
      continue;
    done = found.error();
    if (found.error() != ec::not_found)
      break;
    known_.insert(mark("awaits", topic));
    update_.known = known_;
  }
  return done ? brokers_.check_guard() : done;
}

result<offset_map> group_offsets::find_starts(client& member,
                                              const std::string& topic,
                                              offset_map& uncommitted,
                                              int32_t lost) {
  auto leaders = EVENTD_TRY(member.leaders(topic));
  auto count = static_cast<int32_t>(leaders.size());
  auto ask = [&](offset_list& list, auto* call, int64_t question) {
    list.reset(rd_kafka_topic_partition_list_new(count));
    for (int32_t i = 0; i < count; ++i)
      rd_kafka_topic_partition_list_add(list.get(), topic.c_str(), i)->offset
        = question;
    auto code = call(member.get(), list.get(), int{limits::engine_timeout_ms});
    return first_error(code, list.get());
  };
  offset_list stored;
  if (auto code = ask(stored, rd_kafka_committed, RD_KAFKA_OFFSET_INVALID))
    return explain(code);
  offset_map made;
  witnesses_.erase(topic);
  for (const auto& x : items_of(*stored)) {
    made[{topic, x.partition}] = x.offset;
    if (x.offset >= 0)
      note_position({topic, x.partition});
  }
  auto was_read = known_.contains(mark("reads", topic));
  if (was_read && !witnesses_.contains(topic))
    update_.warn(
      "the source reads " + the_topic(topic)
      + " from its start, because it was created again, or Kafka has "
        "removed the positions of the consumer group");
  auto is_at_end = !plan_.from_earliest && !was_read
                   && !known_.contains(mark("awaits", topic));
  offset_list edges;
  if (auto code
      = ask(edges, rd_kafka_offsets_for_times,
            is_at_end ? RD_KAFKA_OFFSET_END : RD_KAFKA_OFFSET_BEGINNING))
    return brokers_.explain(code, the_topic(topic));
  for (const auto& edge : items_of(*edges)) {
    topic_partition key{topic, edge.partition};
    auto& offset = made[key];
    if (offset >= edge.offset && edge.partition != lost)
      continue;
    if (offset >= 0)
      update_.warn("the partition " + std::to_string(edge.partition) + " of "
                   + the_topic(topic) + " no longer has the offset "
                   + std::to_string(offset) + ", so the source continues at "
                   + std::to_string(edge.offset));
    offset = uncommitted[key] = edge.offset;
  }
  return made;
}

void group_offsets::keep_starts(client& member,
                                const std::atomic<bool>& is_closed) {
  for (const auto& topic : plan_.names) {
    if (known_.contains(mark("awaits", topic))
        || known_.contains(mark("reads", topic)))
      continue;
    offset_map starts;
    if (is_closed || !find_starts(member, topic, starts)
        || !commit(member, starts).has_value())
      return; // The source shows the missing topic, and tries again.
  }
}

result<bool> group_offsets::commit(client& member, const offset_map& offsets) {
  if (offsets.empty())
    return true;
  offset_list list{rd_kafka_topic_partition_list_new(1)};
  for (const auto& [key, offset] : offsets)
    rd_kafka_topic_partition_list_add(list.get(), key.first.c_str(), key.second)
      ->offset = offset;
  owned<rd_kafka_queue_t> queue{rd_kafka_queue_new(member.get())};
  auto code = rd_kafka_commit_queue(member.get(), list.get(), queue.get(),
                                    nullptr, nullptr);
  if (code)
    return explain(code);
  owned<rd_kafka_event_t> answer{
    rd_kafka_queue_poll(queue.get(), int{limits::engine_timeout_ms})};
  if (!answer)
    return explain(RD_KAFKA_RESP_ERR__TIMED_OUT);
  code = first_error(rd_kafka_event_error(answer.get()),
                     rd_kafka_event_topic_partition_list(answer.get()));
  switch (code) {
  case RD_KAFKA_RESP_ERR_NO_ERROR:
    for (const auto& x : offsets)
      note_position(x.first);
    return true;
  case RD_KAFKA_RESP_ERR_REBALANCE_IN_PROGRESS:
  case RD_KAFKA_RESP_ERR_ILLEGAL_GENERATION:
  case RD_KAFKA_RESP_ERR_UNKNOWN_MEMBER_ID:
  case RD_KAFKA_RESP_ERR__ASSIGNMENT_LOST:
    return false;
  default:
    return explain(code);
  }
}

result<void> group_offsets::verify(client& member) {
  if (witnesses_.empty() || clock::now() < verify_due_)
    return {};
  verify_due_ = clock::now() + verify_pause;
  offset_list list{rd_kafka_topic_partition_list_new(1)};
  for (const auto& [topic, partition] : witnesses_)
    rd_kafka_topic_partition_list_add(list.get(), topic.c_str(), partition);
  auto code = rd_kafka_committed(member.get(), list.get(),
                                 int{limits::engine_timeout_ms});
  if (auto error = first_error(code, list.get()))
    return explain(error);
  for (const auto& x : items_of(*list))
    if (x.offset < 0)
      return failure{ec::not_found,
                     "the consumer group has lost its position; "
                       + the_topic(x.topic) + " may have been deleted",
                     because{"TopicNotFound"}};
  return {};
}

} // namespace eventd::runtime::engine::kafka
