// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <deque>

#include "runtime/engine/message.hpp"
#include "runtime/engine/rabbitmq/worker.hpp"
#include "runtime/net/clock.hpp"

namespace eventd::runtime::engine::rabbitmq {

namespace {

/// How many messages the server sends ahead. It cannot limit their bytes. So if
/// they exceed `read_ahead_bytes_max`, we give the rest back and ask for fewer.
constexpr uint16_t prefetch_max = 256;
constexpr uint16_t prefetch_min = 16;
constexpr size_t read_ahead_bytes_max = size_t{16} << 20;

/// How long `next` waits for a message.
constexpr std::chrono::seconds empty_page_wait{2};

size_t held_bytes_of(const incoming& x) {
  auto bytes = x.body.size();
  for (const auto& header : x.headers)
    bytes += sizeof(header) + header.first.size() + header.second.size();
  return bytes;
}

class queue_consumer final : public consumer {
public:
  queue_consumer(const actors::inbox_plan& plan,
                 const actors::engine_access& access,
                 const driver_wiring& wiring)
    : consumer(access, wiring), plan_(plan),
      queue_(plan.names.empty() ? "" : plan.names[0]) {}

  void next(actors::engine_handler<actors::inbox_page> then) override {
    std::unique_lock lock{mutex_};
    asked_ = std::move(then);
    lock.unlock();
    wake();
  }

  void run() override {
    auto state = declare();
    if (state)
      state = consume();
    while (!is_stopped_) {
      if (state)
        state = step();
      if (state)
        continue;
      // Closing the connection lets other consumers have the messages.
      link_.close();
      held_.clear();
      fail(state.error());
      sleep(false);
    }
    link_.close();
    fail(unreachable("the connection to RabbitMQ was closed"));
  }

private:
  /// As Knative does: a headers exchange, and a binding that takes everything.
  result<void> declare() {
    auto done = check_names({queue_, plan_.group});
    if (done && queue_.empty())
      return failure{ec::invalid_config, "the queue has no name",
                     "ConfigInvalid"};
    if (!done || !plan_.may_create)
      return done;
    done = declare_queue(link_, queue_, true);
    if (!done || plan_.group.empty())
      return done;
    done = declare_exchange(link_, plan_.group, true);
    auto match = text_entry("x-match", "all");
    amqp_queue_bind_t binding{0, bytes_of(queue_), bytes_of(plan_.group), {},
                              0, {1, &match}};
    return done ? link_.call(AMQP_QUEUE_BIND_METHOD, &binding) : done;
  }

  result<void> consume() {
    amqp_basic_qos_t limit{0, prefetch_, 0};
    amqp_basic_consume_t wish{};
    wish.queue = bytes_of(queue_);
    auto done = link_.open();
    if (done)
      done = link_.call(AMQP_BASIC_QOS_METHOD, &limit);
    return done ? link_.call(AMQP_BASIC_CONSUME_METHOD, &wish) : done;
  }

  /// Returns true if there is a new call of `next`.
  bool take_call() {
    std::lock_guard lock{mutex_};
    if (!asked_)
      return false;
    then_ = std::exchange(asked_, {});
    return true;
  }

  void fail(const failure& why) {
    take_call();
    if (then_)
      std::exchange(then_, {})(why);
  }

  result<void> step() {
    if (take_call())
      if (auto done = acknowledge(); !done)
        return done;
    auto got = link_.read();
    if (!got)
      return got.error();
    if (got->method == AMQP_BASIC_CANCEL_METHOD)
      return failure{ec::not_found,
                     "RabbitMQ has cancelled the consumer; the queue '" + queue_
                       + "' may have been deleted",
                     "TopicNotFound"};
    if (got->method == AMQP_BASIC_DELIVER_METHOD)
      return hold(std::move(*got));
    if (then_ && (!held_.empty() || clock::now() >= page_due_))
      std::exchange(then_, {})(take_page());
    else if (got->method == 0)
      sleep(false);
    return {};
  }

  result<void> acknowledge() {
    // The first call does not wait.
    if (std::exchange(has_begun_, true))
      page_due_ = clock::now() + empty_page_wait;
    result<void> done;
    amqp_basic_ack_t all{std::exchange(given_tag_, 0), /*multiple=*/1};
    if (all.delivery_tag != 0)
      done = link_.send(AMQP_BASIC_ACK_METHOD, &all);
    if (!done || !has_skipped_ || !held_.empty())
      return done;
    // Closing the channel puts the skipped messages back, in their order.
    has_skipped_ = false;
    prefetch_ = std::max<uint16_t>(prefetch_ / 4, prefetch_min);
    done = link_.close_channel();
    return done ? consume() : done;
  }

  result<void> hold(incoming x) {
    if (x.body_bytes > body_bytes_max) {
      warning_ = "a message of more than 16 MiB was rejected; RabbitMQ drops "
                 "it, unless the queue has a dead letter exchange";
      amqp_basic_reject_t rejection{x.tag, /*requeue=*/0};
      return link_.send(AMQP_BASIC_REJECT_METHOD, &rejection);
    }
    has_skipped_ = has_skipped_ || held_bytes_ >= read_ahead_bytes_max;
    if (!has_skipped_) {
      held_bytes_ += held_bytes_of(x);
      held_.push_back(std::move(x));
    }
    return {};
  }

  actors::inbox_page take_page() {
    page_builder page{actors::engine_kind::rabbitmq, false};
    std::vector<field> headers;
    for (; !held_.empty() && page.size() < prefetch_max
           && page.bytes() < limits::engine_page_bytes;
         held_.pop_front()) {
      auto& x = held_.front();
      headers.clear();
      for (const auto& header : x.headers)
        headers.push_back({header.first, header.second});
      if (x.id.empty())
        x.id = new_uuid();
      page.add({.headers = headers,
                .body = x.body,
                .content_type = x.content_type,
                .time_ms = x.time_ms,
                .source = plan_.source,
                .id = x.id});
      held_bytes_ -= held_bytes_of(x);
      given_tag_ = x.tag;
    }
    return {.events = page.take_events(),
            .warning = std::exchange(warning_, {})};
  }

  const actors::inbox_plan plan_;
  const std::string queue_;
  uint16_t prefetch_ = prefetch_max;

  std::deque<incoming> held_;
  size_t held_bytes_ = 0;
  bool has_skipped_ = false;
  uint64_t given_tag_ = 0; ///< Ends the page that is not acknowledged.
  std::string warning_;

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
