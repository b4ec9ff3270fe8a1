// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/engine/kafka/group_member.hpp"

#include <utility>

#include "actors/channel/lineage.hpp"

namespace eventd::runtime::engine::kafka {

namespace {

constexpr size_t pull_events_max = 1'000;
constexpr milliseconds pull_wait{2'000};
/// The group first waits for the sessions of crashed members to end.
constexpr milliseconds join_wait{60'000};
/// If the broker is away, it drops us when our session ends.
constexpr milliseconds leave_wait{2'000};

settings member_settings(const std::string& group) {
  return {
    {"group.id", group},
    {"enable.auto.commit", "false"},
    {"enable.auto.offset.store", "false"},
    {"auto.offset.reset", "error"},
    {"isolation.level", "read_committed"},
    {"session.timeout.ms", "10000"},
    {"heartbeat.interval.ms", "1000"},
    {"fetch.wait.max.ms", "100"},
    {"fetch.max.bytes", "2097152"},
    // These two are for all partitions together.
    {"queued.max.messages.kbytes", "2048"},
    {"queued.min.messages", "4000"},
  };
}

std::span<rd_kafka_topic_partition_t>
items_of(rd_kafka_topic_partition_list_t& list) {
  return {list.elems, static_cast<size_t>(list.cnt)};
}

} // namespace

group_member::group_member(cluster& brokers, actors::inbox_plan plan)
  : brokers_(brokers), plan_(std::move(plan)), thread_([this] { serve(); }) {}

group_member::~group_member() {
  close();
  thread_.join();
}

void group_member::next(actors::engine_handler<actors::inbox_page> then) {
  std::lock_guard lock{mutex_};
  then_ = std::move(then);
  changed_.notify_one();
}

void group_member::close() {
  std::lock_guard lock{mutex_};
  is_closed_ = true;
  changed_.notify_one();
}

void group_member::serve() {
  for (;;) {
    std::unique_lock lock{mutex_};
    changed_.wait(lock, [this] { return then_ || is_closed_; });
    auto then = std::exchange(then_, {});
    lock.unlock();
    if (!then)
      break;
    then(is_closed_ ? closed() : pull());
  }
  leave();
  has_left_ = true;
}

failure group_member::explain(rd_kafka_resp_err_t code) {
  auto why
    = brokers_.explain(code, "the consumer group \"" + plan_.group + '"');
  return why == ec::not_found ? brokers_.explain(code, "one of the topics")
                              : why;
}

// -- the group ----------------------------------------------------------------

result<void> group_member::join() {
  client_ = std::make_unique<client>(brokers_, RD_KAFKA_CONSUMER,
                                     member_settings(plan_.group));
  auto done = client_->start([](rd_kafka_conf_t* conf) {
    rd_kafka_conf_set_events(conf,
                             RD_KAFKA_EVENT_ERROR | RD_KAFKA_EVENT_REBALANCE);
  });
  if (done)
    done = check_topics();
  if (!done)
    return done;
  offset_list topics{rd_kafka_topic_partition_list_new(1)};
  for (const auto& x : plan_.names)
    if (!rd_kafka_topic_partition_list_find(topics.get(), x.c_str(), -1))
      rd_kafka_topic_partition_list_add(topics.get(), x.c_str(), -1);
  if (auto code = rd_kafka_subscribe(client_->get(), topics.get()))
    return explain(code);
  queue_.reset(rd_kafka_queue_get_consumer(client_->get()));
  return {};
}

void group_member::leave() {
  if (queue_) {
    auto* handle = client_->get();
    if (auto* error = rd_kafka_consumer_close_queue(handle, queue_.get()))
      rd_kafka_error_destroy(error);
    auto end = clock::now() + leave_wait;
    while (!rd_kafka_consumer_closed(handle) && clock::now() < end) {
      owned<rd_kafka_event_t> x{rd_kafka_queue_poll(queue_.get(), 20)};
      if (rd_kafka_event_type(x.get()) == RD_KAFKA_EVENT_REBALANCE)
        rd_kafka_assign(handle, nullptr);
    }
  }
  for (const auto& x : partition_queues_)
    discard(x.second.get());
  partition_queues_.clear();
  // What is left here refers to the partitions, and the client would never end.
  discard(queue_.get());
  queue_.reset();
  client_.reset();
}

/// librdkafka would wait in silence for a broker that is away.
result<void> group_member::check_topics() {
  for (const auto& x : plan_.names) {
    if (is_closed_)
      return closed();
    if (auto found = client_->leaders(x); !found)
      return found.error();
  }
  return brokers_.check_guard();
}

/// Returns where each partition of the topic continues, and notes in
/// `uncommitted_` what the group does not know yet. That includes the
/// partitions of other members: they must not take a new group for an old one.
result<group_member::offset_map>
group_member::find_starts(const std::string& topic,
                          const topic_partition& lost) {
  auto leaders = client_->leaders(topic);
  if (!leaders)
    return leaders.error();
  auto count = static_cast<int32_t>(leaders->size());
  auto ask = [&](offset_list& list, auto* call, int64_t question) {
    list.reset(rd_kafka_topic_partition_list_new(count));
    for (int32_t i = 0; i < count; ++i)
      rd_kafka_topic_partition_list_add(list.get(), topic.c_str(), i)->offset
        = question;
    auto code
      = call(client_->get(), list.get(), int{limits::engine_patience_ms});
    return code ? code : first_error(*list);
  };
  offset_list stored;
  if (auto code = ask(stored, rd_kafka_committed, RD_KAFKA_OFFSET_INVALID))
    return explain(code);
  auto is_at_end = !plan_.from_earliest;
  for (const auto& x : items_of(*stored))
    is_at_end = is_at_end && x.offset < 0;
  offset_list edges;
  if (auto code
      = ask(edges, rd_kafka_offsets_for_times,
            is_at_end ? RD_KAFKA_OFFSET_END : RD_KAFKA_OFFSET_BEGINNING))
    return brokers_.explain(code, the_topic(topic));
  offset_map made;
  for (const auto& x : items_of(*stored))
    made[{topic, x.partition}] = x.offset;
  for (const auto& edge : items_of(*edges)) {
    topic_partition key{topic, edge.partition};
    auto& offset = made[key];
    if (offset >= edge.offset && key != lost)
      continue;
    if (offset >= 0)
      page_.warning = "the partition " + std::to_string(edge.partition) + " of "
                      + the_topic(topic) + " no longer has the offset "
                      + std::to_string(offset) + ", so the source goes on at "
                      + std::to_string(edge.offset);
    offset = uncommitted_[key] = edge.offset;
  }
  return made;
}

/// @param lost a partition whose offset the broker has refused
result<void> group_member::assign(rd_kafka_topic_partition_list_t* partitions,
                                  const topic_partition& lost) {
  offset_map starts;
  for (auto& x : items_of(*partitions)) {
    topic_partition key{x.topic, x.partition};
    if (!starts.contains(key)) {
      auto found = find_starts(key.first, lost);
      if (!found)
        return found.error();
      starts.merge(*found);
    }
    auto start = starts.find(key);
    x.offset
      = start == starts.end() ? RD_KAFKA_OFFSET_BEGINNING : start->second;
  }
  if (auto done = commit(); !done)
    return done;
  if (auto code = rd_kafka_assign(client_->get(), partitions))
    return explain(code);
  for (const auto& x : items_of(*partitions))
    if (auto* queue
        = rd_kafka_queue_get_partition(client_->get(), x.topic, x.partition))
      partition_queues_[{x.topic, x.partition}].reset(queue);
  // If the commit has failed, another assignment follows.
  is_assigned_ = is_assigned_ || uncommitted_.empty();
  return {};
}

/// Keeps the offsets for the next attempt if the group is rebalancing.
result<void> group_member::commit() {
  if (uncommitted_.empty())
    return {};
  offset_list list{rd_kafka_topic_partition_list_new(1)};
  for (const auto& [key, offset] : uncommitted_)
    rd_kafka_topic_partition_list_add(list.get(), key.first.c_str(), key.second)
      ->offset
      = offset;
  owned<rd_kafka_queue_t> queue{rd_kafka_queue_new(client_->get())};
  auto code = rd_kafka_commit_queue(client_->get(), list.get(), queue.get(),
                                    nullptr, nullptr);
  if (code)
    return explain(code);
  owned<rd_kafka_event_t> answer{
    rd_kafka_queue_poll(queue.get(), int{limits::engine_patience_ms})};
  if (!answer)
    return explain(RD_KAFKA_RESP_ERR__TIMED_OUT);
  code = rd_kafka_event_error(answer.get());
  if (auto* each = rd_kafka_event_topic_partition_list(answer.get());
      each && !code)
    code = first_error(*each);
  switch (code) {
  case RD_KAFKA_RESP_ERR_NO_ERROR:
    uncommitted_.clear();
    return {};
  case RD_KAFKA_RESP_ERR_REBALANCE_IN_PROGRESS:
  case RD_KAFKA_RESP_ERR_ILLEGAL_GENERATION:
  case RD_KAFKA_RESP_ERR_UNKNOWN_MEMBER_ID:
  case RD_KAFKA_RESP_ERR__ASSIGNMENT_LOST:
    if (is_assigned_)
      page_.warning = "the consumer group has changed before eventd could "
                      "commit, so some records may come again";
    return {};
  default:
    return explain(code);
  }
}

// -- pages --------------------------------------------------------------------

result<actors::inbox_page> group_member::pull() {
  auto done = queue_ ? commit() : join();
  auto give_up = clock::now() + join_wait;
  while (done && !is_assigned_) {
    auto end = clock::now() + pull_wait;
    while (done && !is_assigned_ && clock::now() < end)
      done = poll(100);
    if (done && !is_assigned_)
      done = clock::now() < give_up ? check_topics()
                                    : explain(RD_KAFKA_RESP_ERR__TIMED_OUT);
    if (done && is_assigned_)
      return std::exchange(page_, {});
  }
  auto end = clock::now() + pull_wait;
  while (done && events_.size() == 0 && clock::now() < end)
    done = poll(100);
  if (done && events_.size() == 0)
    done = check_topics();
  if (!done)
    return done.error();
  page_.events = events_.take_events();
  return std::exchange(page_, {});
}

/// Waits for something to arrive, and takes what is there, up to a full page.
result<void> group_member::poll(int wait_ms) {
  if (is_closed_)
    return closed();
  while (events_.size() < pull_events_max
         && events_.bytes() < limits::engine_page_bytes) {
    owned<rd_kafka_event_t> x{
      rd_kafka_queue_poll(queue_.get(), std::exchange(wait_ms, 0))};
    if (!x)
      break;
    auto was_assigned = is_assigned_;
    if (auto done = take(x.get()); !done || !was_assigned)
      return done;
  }
  client_->wake();
  return {};
}

result<void> group_member::take(rd_kafka_event_t* event) {
  auto type = rd_kafka_event_type(event);
  if (type == RD_KAFKA_EVENT_ERROR)
    return take_error(event);
  if (type == RD_KAFKA_EVENT_REBALANCE) {
    drop_page();
    result<void> done;
    if (rd_kafka_event_error(event) == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS) {
      done = assign(rd_kafka_event_topic_partition_list(event));
      if (done)
        return done;
    }
    // The library waits for an answer, also after a failure.
    rd_kafka_assign(client_->get(), nullptr);
    return done;
  }
  const auto* record = rd_kafka_event_message_next(event);
  if (!record || !is_assigned_)
    return {};
  std::string topic = rd_kafka_topic_name(record->rkt);
  add_record(events_, *record, plan_.source + '#' + topic, headers_);
  page_.messages.emplace_back().stream
    = actors::lineage_hash(static_cast<uint64_t>(record->partition), {topic});
  uncommitted_[{std::move(topic), record->partition}] = record->offset + 1;
  return {};
}

result<void> group_member::take_error(rd_kafka_event_t* event) {
  auto code = rd_kafka_event_error(event);
  // The member joins again by itself, and the next commit brings the warning.
  if (code == RD_KAFKA_RESP_ERR__MAX_POLL_EXCEEDED)
    return {};
  topic_partition key;
  if (auto* x = rd_kafka_event_topic_partition(event)) {
    key = {x->topic, x->partition};
    rd_kafka_topic_partition_destroy(x);
  }
  if (code != RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET) {
    if (auto found = check_topics(); !found)
      return found;
    return key.first.empty() ? explain(code)
                             : brokers_.explain(code, the_topic(key.first));
  }
  // The partition has stopped, and only a new assignment starts it again.
  rd_kafka_topic_partition_list_t* current = nullptr;
  if (auto error = rd_kafka_assignment(client_->get(), &current))
    return explain(error);
  offset_list partitions{current};
  drop_page();
  return assign(partitions.get(), key);
}

/// An assignment begins at the committed offsets, so these records come again.
void group_member::drop_page() {
  events_.take_events();
  page_.messages.clear();
  uncommitted_.clear();
}

} // namespace eventd::runtime::engine::kafka
