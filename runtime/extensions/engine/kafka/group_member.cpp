// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/engine/kafka/group_member.hpp"

#include <utility>

#include "actors/channel/lineage.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime::engine::kafka {

namespace {

constexpr size_t pull_events_max = 1'000;
constexpr milliseconds pull_wait{2'000};
/// The group first waits for the sessions of crashed members to end.
constexpr milliseconds join_wait{60'000};
/// If the broker is away, it drops us when our session ends.
constexpr milliseconds leave_wait{2'000};
/// How often the member commits while the source works on a page.
constexpr milliseconds commit_pause{100};
/// How long a rebalance waits for the deliveries that have begun.
constexpr milliseconds revoke_wait{30'000};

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

/// A new topic uses the same offsets, but its records have other times.
uint64_t digest_of_record(uint64_t stream, const message_view& x) {
  auto made = actors::lineage_hash(stream + x.offset, {x.key, x.body});
  for (const auto& [name, value] : x.headers)
    made = actors::lineage_hash(made, {name, value});
  return actors::lineage_hash(made + static_cast<uint64_t>(x.time_ms), {});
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

/// Returns whether `next` or `close` was called.
bool group_member::await_call(milliseconds wait) {
  std::unique_lock lock{mutex_};
  return changed_.wait_for(lock, wait, [this] { return then_ || is_closed_; });
}

void group_member::serve() {
  result<void> state;
  for (;;) {
    while (!await_call(commit_pause)) {
      if (!state || !queue_)
        continue;
      state = commit();
      if (state)
        state = follow_group(0);
      // The records of a deleted topic do not come again.
      if (!state && (state.error() != ec::not_found || plan_.names.size() > 1))
        write_off();
      if (!state)
        leave();
    }
    if (state)
      state = commit();
    write_off();
    if (state)
      state = is_closed_ ? closed() : pull();
    std::unique_lock lock{mutex_};
    auto then = std::exchange(then_, {});
    lock.unlock();
    if (!then)
      break;
    events_.move_to(page_);
    page_.receipts = receipts_;
    receipts_->expect(page_.messages);
    if (!state)
      page_.problem = state.error();
    then(std::exchange(page_, {}));
  }
  leave();
  has_left_ = true;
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
  if (!done && done.error() == ec::not_found)
    offsets_.keep_starts(*client_, is_closed_);
  if (!done)
    return done;
  offset_list topics{rd_kafka_topic_partition_list_new(1)};
  for (const auto& x : plan_.names)
    if (!rd_kafka_topic_partition_list_find(topics.get(), x.c_str(), -1))
      rd_kafka_topic_partition_list_add(topics.get(), x.c_str(), -1);
  if (auto code = rd_kafka_subscribe(client_->get(), topics.get()))
    return offsets_.explain(code);
  queue_.reset(rd_kafka_queue_get_consumer(client_->get()));
  records_.reset(rd_kafka_queue_new(client_->get()));
  auto give_up = clock::now() + join_wait;
  for (is_assigned_ = false; done && !is_assigned_;) {
    auto end = clock::now() + pull_wait;
    while (done && !is_assigned_ && clock::now() < end)
      done = is_closed_ ? closed() : follow_group(100);
    if (done && !is_assigned_)
      done = clock::now() < give_up
               ? check_topics()
               : offsets_.explain(RD_KAFKA_RESP_ERR__TIMED_OUT);
  }
  return done;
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
  for (const auto& x : partition_queues_) {
    rd_kafka_queue_forward(x.second.get(), nullptr);
    discard(x.second.get());
  }
  partition_queues_.clear();
  // What is left here refers to the partitions, and the client would never end.
  error_.reset();
  for (auto* x : {&records_, &queue_}) {
    discard(x->get());
    x->reset();
  }
  client_.reset();
}

/// Handles the next event of the group. This call also tells librdkafka that
/// the member is alive.
result<void> group_member::follow_group(int wait_ms) {
  owned<rd_kafka_event_t> x{rd_kafka_queue_poll(queue_.get(), wait_ms)};
  auto type = rd_kafka_event_type(x.get());
  if (type == RD_KAFKA_EVENT_ERROR)
    return take_error(std::move(x));
  // A partition has lost its queue. After a restart, the record comes again.
  if (type == RD_KAFKA_EVENT_FETCH)
    return offsets_.explain(RD_KAFKA_RESP_ERR__ASSIGNMENT_LOST);
  if (type != RD_KAFKA_EVENT_REBALANCE)
    return {};
  auto is_new
    = rd_kafka_event_error(x.get()) == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS;
  auto done
    = is_new ? assign(rd_kafka_event_topic_partition_list(x.get())) : revoke();
  // The library waits for an answer, also after a failure.
  if (!is_new || !done)
    rd_kafka_assign(client_->get(), nullptr);
  return done;
}

result<void> group_member::assign(rd_kafka_topic_partition_list_t* partitions) {
  offset_map starts;
  offset_map uncommitted;
  for (auto& x : items_of(*partitions)) {
    topic_partition key{x.topic, x.partition};
    if (!starts.contains(key)) {
      auto found
        = EVENTD_TRY(offsets_.find_starts(*client_, key.first, uncommitted));
      starts.merge(found);
    }
    auto start = starts.find(key);
    x.offset
      = start == starts.end() ? RD_KAFKA_OFFSET_BEGINNING : start->second;
  }
  auto is_stored = EVENTD_TRY(offsets_.commit(*client_, uncommitted));
  for (const auto& x : items_of(*partitions))
    if (auto* queue
        = rd_kafka_queue_get_partition(client_->get(), x.topic, x.partition)) {
      partition_queues_[{x.topic, x.partition}].reset(queue);
      rd_kafka_queue_forward(queue, records_.get());
    }
  if (auto code = rd_kafka_assign(client_->get(), partitions))
    return offsets_.explain(code);
  // If the commit has failed, another assignment follows.
  is_assigned_ = is_assigned_ || is_stored;
  return {};
}

/// Commits what the sink has, before the partitions go to other members.
result<void> group_member::revoke() {
  error_.reset();
  EVENTD_TRY(offsets_.verify(*client_));
  if (receipts_->recall() && !await_call(revoke_wait))
    page_.warn("the consumer group has changed during a delivery, so another "
               "member may get that record, too");
  auto done = commit();
  write_off();
  return done;
}

/// If the group is rebalancing, the receipts stay for the next attempt.
result<void> group_member::commit() {
  auto due = receipts_->due();
  if (due.empty())
    return {};
  offset_map offsets;
  for (const auto& x : due)
    offsets[streams_.at(x.message.stream)]
      = record_offsets_.at(x.message.ticket - first_ticket_) + 1;
  // The offsets of a deleted topic would skip the records of a new one.
  EVENTD_TRY(offsets_.verify(*client_));
  auto is_stored = EVENTD_TRY(offsets_.commit(*client_, offsets));
  if (is_stored)
    receipts_->confirm(due);
  return {};
}

/// Ends the work on a page. The next assignment brings what is not committed.
void group_member::write_off() {
  if (receipts_->write_off())
    page_.warn("eventd could not commit some records, so another member of "
               "the consumer group may get them again");
  first_ticket_ += record_offsets_.size();
  record_offsets_.clear();
}

// -- pages --------------------------------------------------------------------

result<void> group_member::pull() {
  for (auto end = clock::now() + pull_wait; clock::now() < end;) {
    if (std::exchange(must_join_, false)) {
      leave();
      return join();
    }
    if (is_closed_)
      return closed();
    EVENTD_TRY(error_ ? take_error(std::move(error_)) : follow_group(0));
    if (!must_join_)
      read_records();
    // They may be from the middle of a new topic.
    if (events_.size() > 0)
      return offsets_.verify(*client_);
  }
  auto done = check_topics();
  return done ? offsets_.verify(*client_) : done;
}

/// Waits a moment for a record, and takes what is there, up to a full page.
void group_member::read_records() {
  for (auto wait_ms = 100; events_.size() < pull_events_max
                           && events_.bytes() < limits::engine_page_bytes;
       wait_ms = 0) {
    owned<rd_kafka_event_t> x{rd_kafka_queue_poll(records_.get(), wait_ms)};
    if (!x || rd_kafka_event_type(x.get()) == RD_KAFKA_EVENT_ERROR) {
      error_ = std::move(x);
      break;
    }
    const auto* record = rd_kafka_event_message_next(x.get());
    if (!record)
      continue;
    std::string topic = rd_kafka_topic_name(record->rkt);
    auto source = plan_.source + '#' + topic;
    auto message = view_of(*record, source, headers_);
    auto stream = actors::lineage_hash(message.partition, {topic});
    message.digest = digest_of_record(stream, message);
    events_.add(message);
    page_.messages.push_back(
      {first_ticket_ + record_offsets_.size(), stream, message.digest});
    record_offsets_.push_back(record->offset);
    streams_.try_emplace(stream, std::move(topic), record->partition);
  }
  client_->wake();
}

result<void> group_member::take_error(owned<rd_kafka_event_t> event) {
  auto code = rd_kafka_event_error(event.get());
  // The process has stood still. The member joins again by itself.
  if (code == RD_KAFKA_RESP_ERR__MAX_POLL_EXCEEDED)
    return {};
  topic_partition key;
  if (auto* x = rd_kafka_event_topic_partition(event.get())) {
    key = {x->topic, x->partition};
    rd_kafka_topic_partition_destroy(x);
  }
  if (code != RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET) {
    EVENTD_TRY(check_topics());
    return key.first.empty() ? offsets_.explain(code)
                             : brokers_.explain(code, the_topic(key.first));
  }
  offset_map moved;
  EVENTD_TRY(offsets_.find_starts(*client_, key.first, moved, key.second));
  EVENTD_TRY(offsets_.commit(*client_, moved));
  // The partition has stopped, and only a new assignment starts it again.
  must_join_ = true;
  return {};
}

} // namespace eventd::runtime::engine::kafka
