// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <deque>

#include "actors/base/host/inbox_receipts.hpp"
#include "actors/base/text/utf8.hpp"
#include "actors/channel/lineage.hpp"
#include "runtime/base/cloudevents/validate.hpp"
#include "runtime/base/net/clock.hpp"
#include "runtime/extensions/engine/amqp_event.hpp"
#include "runtime/extensions/engine/message.hpp"
#include "runtime/extensions/engine/rabbitmq/queue_setup.hpp"
#include "runtime/extensions/engine/rabbitmq/worker.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime::engine::rabbitmq {

namespace {

/// The server limits only the number of messages that it sends ahead. Beyond
/// this many bytes, the rest waits in the connection.
constexpr size_t read_ahead_bytes_max = size_t{16} << 20;

/// How long `next` waits for a message.
constexpr std::chrono::seconds empty_page_wait{2};

/// The source reads past so many messages that it cannot take, and then stops.
constexpr size_t left_messages_max = 1'000;

/// Whether a quorum queue has had the message back. It drops one that returns
/// too often: 20 times by default.
bool has_returned(const incoming& x) {
  return std::ranges::any_of(x.headers, [](const auto& header) {
    return header.first == "x-delivery-count" && header.second != "0";
  });
}

size_t held_bytes_of(const incoming& x) {
  auto bytes = x.body.size() + x.original.properties.size();
  for (const auto& header : x.headers)
    bytes += sizeof(header) + header.first.size() + header.second.size();
  return bytes;
}

/// A quorum queue counts deliveries in headers, and may sort them as it does
/// so.
uint64_t digest_of_message(const incoming& x) {
  auto sum = x.rest_hash;
  for (const auto& [name, value] : x.headers)
    if (name != "x-delivery-count" && name != "x-acquired-count")
      sum += actors::lineage_hash(0, {name, value});
  return actors::lineage_hash(sum, {x.id, x.content_type, x.body});
}

class queue_consumer final : public consumer {
public:
  queue_consumer(actors::inbox_plan plan, const actors::engine_access& access,
                 const driver_wiring& wiring)
    : consumer(access, wiring), plan_(std::move(plan)) {
    setup_.emplace(plan_, access, wiring);
  }

  void next(actors::engine_handler<actors::inbox_page> then) override {
    std::unique_lock lock{mutex_};
    asked_ = std::move(then);
    lock.unlock();
    wake();
  }

  void run() override {
    auto state
      = plan_.known.contains(stop_mark_)
          ? stop_for_good("a message that eventd cannot take stays in RabbitMQ")
          : setup_->begin(page_);
    if (state)
      state = consume();
    while (state && !is_stopped_)
      state = step();
    // The answer to this shows that the server has read the last receipts.
    if (state && confirm())
      (void)link_.close_channel();
    receipts_->write_off();
    // Closing the connection lets other consumers have the messages.
    link_.close();
    setup_.reset();
    held_.clear();
    for (; !is_stopped_; sleep(false))
      fail(state.error());
    fail(unreachable("the connection to RabbitMQ was closed"));
  }

private:
  result<void> consume() {
    amqp_basic_qos_t limit{0, plan_.prefetch, 0};
    auto done = link_.open_and_call(AMQP_BASIC_QOS_METHOD, &limit);
    auto demand = new_consumer();
    return done ? link_.call(AMQP_BASIC_CONSUME_METHOD, &demand) : done;
  }

  amqp_basic_consume_t new_consumer() const {
    amqp_basic_consume_t demand{};
    demand.queue = bytes_of(setup_->queue);
    return demand;
  }

  /// Returns whether a call of `next` is open.
  bool has_call() {
    std::lock_guard lock{mutex_};
    if (asked_) {
      then_ = std::exchange(asked_, {});
      // The first call does not wait.
      if (std::exchange(has_begun_, true))
        page_due_ = clock::now() + empty_page_wait;
    }
    return then_ != nullptr;
  }

  void answer() {
    page_.receipts = receipts_;
    if (page_.obstacle.empty())
      page_.obstacle = why_left_;
    std::exchange(then_, {})(std::exchange(page_, {}));
  }

  void fail(const failure& why) {
    page_.problem = why;
    page_.is_final = has_given_up_;
    if (has_call())
      answer();
  }

  bool is_full() const { return held_bytes_ >= read_ahead_bytes_max; }

  result<void> step() {
    setup_->watch(page_);
    auto done = is_full() ? link_.send_heartbeat() : read();
    if (done)
      done = confirm();
    if (!done)
      return done;
    if (has_call() && (!held_.empty() || clock::now() >= page_due_)) {
      fill_page();
      answer();
    } else if (is_full()) {
      sleep_without_input();
    } else {
      sleep(false);
    }
    return {};
  }

  /// Takes what has come. The prefetch ends the loop.
  result<void> read() {
    while (!is_full()) {
      auto got = EVENTD_TRY(link_.read());
      if (got.method == 0)
        break;
      if (got.method == AMQP_BASIC_CANCEL_METHOD)
        return failure{ec::not_found,
                       "RabbitMQ has cancelled the consumer; the queue '"
                         + setup_->queue + "' may have been deleted",
                       because{"TopicNotFound"}};
      if (got.method == AMQP_BASIC_DELIVER_METHOD) {
        setup_->note_message(page_);
        EVENTD_TRY(take(std::move(got)));
      }
    }
    return {};
  }

  result<void> take(incoming x) {
    if (x.body_bytes > body_bytes_max)
      return leave(x, "it has " + std::to_string(x.body_bytes)
                        + " bytes, and eventd takes at most 16 MiB");
    if (plan_.moves_messages)
      if (auto valid = actors::carried_message::parse(x.original.encode());
          !valid)
        return leave(x, valid.error().detail);
    held_bytes_ += held_bytes_of(x);
    held_.push_back(std::move(x));
    return {};
  }

  /// The mark makes the stop outlast a restart, which would cost the message
  /// another of its returns.
  result<void> stop_for_good(const std::string& sentence) {
    has_given_up_ = true;
    page_.known = std::set{stop_mark_};
    return failure{ec::payload_too_large,
                   sentence
                     + ". The source has stopped, so that RabbitMQ drops "
                       "nothing; take the message out of the queue, and create "
                       "the source again",
                   because{"Unreadable"}};
  }

  /// Keeps a message unacknowledged, because a rejection could destroy it.
  result<void> leave(const incoming& x, const std::string& why) {
    auto sentence
      = (x.id.empty() ? "a message"
                      : "the message '" + actors::readable(x.id) + "'")
        + " stays in RabbitMQ, because " + why;
    if (has_returned(x) || ++left_ > left_messages_max)
      return stop_for_good(sentence);
    why_left_ = sentence
                + ". Delete the source, take the message out of the queue, "
                  "and create the source again";
    page_.warn(sentence);
    // Each takes a place of the prefetch, and a new consumer has new places.
    if (left_ % plan_.prefetch != 0)
      return {};
    auto demand = new_consumer();
    return link_.send(AMQP_BASIC_CONSUME_METHOD, &demand);
  }

  /// Acknowledges what has arrived, and rejects what was given up.
  result<void> confirm() {
    auto due = receipts_->due();
    if (due.empty())
      return {};
    confirmed_ += due.size();
    auto last = due.back().message.ticket;
    last_confirmed_ = std::max(last_confirmed_, last);
    // Tags count from 1. If no earlier one is open, one frame says it all.
    auto is_all
      = last == last_confirmed_ && last == confirmed_
        && std::ranges::all_of(due, &actors::inbox_receipt::has_arrived);
    for (const auto& x : std::span{due}.last(is_all ? 1 : due.size())) {
      amqp_basic_ack_t ack{x.message.ticket, /*multiple=*/is_all ? 1 : 0};
      amqp_basic_reject_t rejection{x.message.ticket, /*requeue=*/0};
      EVENTD_TRY(x.has_arrived
                   ? link_.send(AMQP_BASIC_ACK_METHOD, &ack)
                   : link_.send(AMQP_BASIC_REJECT_METHOD, &rejection));
    }
    receipts_->confirm(due);
    return {};
  }

  void fill_page() {
    std::vector<field> headers;
    for (; !held_.empty() && events_.bytes() < limits::engine_page_bytes;
         held_.pop_front()) {
      auto& x = held_.front();
      held_bytes_ -= held_bytes_of(x);
      actors::inbox_message message{x.tag, 0, digest_of_message(x),
                                    !x.is_redelivered};
      receipts_->expect({&message, 1});
      page_.messages.push_back(message);
      if (plan_.moves_messages) {
        move(x);
        continue;
      }
      headers.clear();
      for (const auto& header : x.headers)
        headers.push_back({header.first, header.second});
      if (x.id.empty())
        x.id = new_uuid();
      events_.add({.headers = headers,
                   .body = x.body,
                   .content_type = x.content_type,
                   .time_ms = x.time_ms,
                   .source = plan_.source,
                   .id = x.id,
                   .digest = message.digest,
                   .content_encoding = x.content_encoding,
                   .carried = x.original.encode()});
    }
    events_.move_to(page_);
  }

  /// Adds the event that a publish to the sink's queue would store.
  void move(incoming& x) {
    auto& message = x.original;
    if (!plan_.trusts_user_id && message.parsed()[actors::property::user_id]) {
      message.demote_user_id();
      page_.warn("the user_id of a message has become its header "
                 "x-eventd-user-id, because eventd cannot check it; "
                 "RabbitMQ's shovel would keep it");
    }
    events_.add(events_of({x.exchange, message.key, message.properties}, x.body,
                          new_uuid(), source_)
                  .for_queue);
  }

  const actors::inbox_plan plan_;
  const std::string stop_mark_ = "stopped at "
                                 + (plan_.names.empty() ? "" : plan_.names[0])
                                 + " in " + plan_.access.space;
  /// The name of the queue in it may have any characters.
  const std::string source_
    = cloudevents::is_uri_reference(plan_.source) ? plan_.source : "/";
  std::optional<queue_setup>
    setup_; ///< Its destructor blocks, so `run` ends it.

  std::deque<incoming> held_;
  size_t held_bytes_ = 0;
  page_builder events_{actors::engine_kind::rabbitmq, false};
  actors::inbox_page page_;
  const std::shared_ptr<actors::inbox_receipts> receipts_
    = std::make_shared<actors::inbox_receipts>(false, [this] { wake(); });
  uint64_t confirmed_ = 0;      ///< How many messages the server was told of.
  uint64_t last_confirmed_ = 0; ///< The highest of their tags.
  size_t left_ = 0;             ///< Messages that stay unacknowledged.
  std::string why_left_;        ///< The last of them.
  bool has_given_up_ = false;

  actors::engine_handler<actors::inbox_page> then_;
  bool has_begun_ = false;
  clock::time_point page_due_;

  std::mutex mutex_; ///< Guards `asked_`.
  actors::engine_handler<actors::inbox_page> asked_;
};

} // namespace

std::shared_ptr<consumer> make_consumer(const actors::inbox_plan& plan,
                                        const actors::engine_access& access,
                                        const driver_wiring& wiring) {
  return std::make_shared<queue_consumer>(plan, access, wiring);
}

} // namespace eventd::runtime::engine::rabbitmq
