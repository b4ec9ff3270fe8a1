// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/amqp/outlets.hpp"

#include <algorithm>

#include <boost/asio/post.hpp>
#include <spdlog/spdlog.h>

#include "actors/extensions/queue/queue_core.hpp"
#include "storage/model/assert.hpp"

namespace eventd::runtime::amqp {

namespace {

/// What one connection may have on its way. Each copy of a message counts.
constexpr size_t open_publishes_max = 8'192;
constexpr size_t open_publish_bytes_max = size_t{4} << 20;

/// If parked copies use up that room, their queue is lost after this time.
constexpr int64_t parked_full_ms = 2'000;

/// A message with more targets than a queue and its exchange is a fan-out.
constexpr size_t plain_targets_max = 2;

/// A large message that takes longer goes on, but no longer holds up others.
constexpr uint64_t large_turn_s = 2;

size_t bytes_of_item(const event_batch& x) {
  return x.records().size() + sizeof x;
}

/// One more target has answered for this publish.
ledger::entry& count_answer(ledger& publishes, uint64_t number) {
  EVENTD_ASSERT(number - publishes.first < publishes.entries.size());
  auto& entry = publishes.entries[number - publishes.first];
  EVENTD_ASSERT(entry.open > 0);
  --entry.open;
  return entry;
}

} // namespace

void outlets::publish(const std::shared_ptr<ledger>& from,
                      const std::vector<actors::target_ptr>& targets,
                      const engine::message_events& events,
                      actors::span_ptr span) {
  auto number = from->first + from->entries.size();
  from->entries.push_back(
    {static_cast<uint32_t>(targets.size()), false, std::move(span)});
  ++entries_;
  std::shared_ptr<charge> shared;
  if (targets.size() > plain_targets_max) {
    shared = std::make_shared<charge>(client_.shared().session_bytes);
    auto bodies
      = events.for_queue.buffer() == events.for_exchange.buffer() ? 1U : 2U;
    shared->set(bodies * bytes_of_item(events.for_queue)
                + targets.size() * sizeof(item));
  }
  for (const auto& to : targets) {
    auto& x = all_[to->uid];
    const auto& event = to->queue ? events.for_queue : events.for_exchange;
    x.items.push_back({event, from, number, shared});
    if (shared)
      fan_out_bytes_ += bytes_of_item(event);
    else
      bytes_.set(bytes_.bytes() + bytes_of_item(event));
    if (x.is_parked)
      park(x);
    if (!std::exchange(x.target, to))
      spawn(client_.bus().context(), run(x), client_.shared_from_this());
  }
  if (large_ && bytes_of_item(events.for_queue) > limits::amqp_large_bytes)
    for (auto turn = std::exchange(large_, nullptr); const auto& to : targets)
      all_.at(to->uid).large = turn;
  confirm(*from);
}

bool outlets::is_full() const {
  return entries_ >= open_publishes_max
         || bytes_.bytes() + fan_out_bytes_ >= (client_.is_memory_short()
                                                  ? limits::small_body_bytes_max
                                                  : open_publish_bytes_max);
}

bool outlets::is_idle() const {
  return std::ranges::all_of(all_,
                             [](const auto& x) { return x.second.is_parked; });
}

task<> outlets::finish() {
  return client_.progress.wait_for(
    [this] { return is_idle() || !client_.is_live(); });
}

task<> outlets::run(outlet& x) {
  // The rest of what was read joins the batch.
  co_await net::post(client_.bus().context(), use_task);
  for (uint64_t tries = 0; !x.items.empty();) {
    actors::queue_request batch{x.target, actors::queue_verb::publish};
    batch.events.reserve(std::min(x.items.size(), limits::queue_batch_max));
    size_t count = 0;
    auto is_fan_out = false;
    for (size_t bytes = 0;
         count < x.items.size() && bytes < limits::queue_batch_bytes; ++count) {
      bytes += bytes_of_item(batch.events.emplace_back(x.items[count].event));
      is_fan_out = is_fan_out || x.items[count].shared;
    }
    actors::permit_ptr permit;
    auto is_large
      = bytes_of_item(batch.events.back()) > limits::amqp_large_bytes;
    // A repeat goes first, because it has to arrive within the dedup window.
    auto waiting_bytes = tries > 0 && !x.is_blocked ? 0 : queued_bytes_;
    if (is_fan_out || (is_large && client_.is_in_cluster()))
      permit = co_await acquire(client_.hub().copies,
                                client_.hub().demand_of(batch, waiting_bytes));
    auto done = co_await client_.bus().asks().ask(
      client_.hub().forwarder, actors::atom::call_v, std::move(batch));
    permit = nullptr;
    // A target that takes no messages must not hold up those for others.
    if (!done || is_large)
      x.large = nullptr;
    // A queue that is deleted takes its messages along.
    if (!done
        && (x.target->is_lost() || !client_.hub().routes.newest(*x.target)))
      done = actors::queue_answer{};
    auto why = done ? failure{} : done.error();
    set_blocked(x, why == ec::no_space ? &why : nullptr);
    x.is_parked = !done && client_.hub().is_unreachable(*x.target);
    if (x.is_parked)
      co_await park_or_give_up(x);
    if (!done && should_repeat(x, why)) {
      co_await session::pause(tries++);
      continue;
    }
    if (!done && x.target->is_tap()) { // No publish fails for a tap.
      spdlog::warn("the tap {} misses messages: {}", x.target->log_key,
                   why.detail);
      done = actors::queue_answer{};
      count = x.items.size();
    }
    tries = 0;
    x.failing_since_ms.reset();
    conclude(x, done ? count : x.items.size(), done);
  }
  set_blocked(x, nullptr);
  all_.erase(all_.find(x.target->uid));
}

task<outcome<>> outlets::admit_large() {
  auto end_ms = client_.bus().now_ms() + limits::amqp_timeout_ms;
  auto headroom
    = std::max<size_t>(expected_bytes_, client_.node.pool_bytes / 8);
  auto turn = co_await acquire(client_.node.large_publishes,
                               {std::exchange(expected_bytes_, 0)});
  // Those who have lost their turn still hold memory. And when all memory is
  // nearly used, a wait is better than a refusal.
  auto is_crowded = [this, headroom] {
    const auto& partial = client_.node.partial_bytes;
    return partial.used() > partial.bytes_max()
           || client_.shared().session_bytes.left() < headroom;
  };
  for (uint64_t tries = 0;
       is_crowded() && client_.is_live() && client_.bus().now_ms() < end_ms;
       ++tries)
    co_await session::pause(tries);
  if (client_.bus().now_ms() >= end_ms)
    client_.worker().warn_rarely(
      "large AMQP messages are waiting a long time for memory",
      "there are many, or publishers are slow, blocked, or in a transaction");
  large_ = std::move(turn);
  admitted_s_ = client_.bus().now_s();
  co_return outcome<>{};
}

void outlets::pass_second() {
  if (large_ && client_.bus().now_s() >= admitted_s_ + large_turn_s)
    large_ = nullptr;
}

task<actors::permit_ptr> outlets::acquire(actors::byte_semaphore& from,
                                          actors::byte_semaphore::demand what) {
  auto& context = client_.bus().context();
  auto granted = std::make_shared<wakeup>(context);
  auto permit = from.acquire(what, [&context, granted] {
    net::post(context, [granted] { granted->notify(); });
  });
  queued_bytes_ += what.bytes;
  while (!permit->is_granted())
    co_await granted->wait();
  queued_bytes_ -= what.bytes;
  co_return permit;
}

void outlets::park(outlet& x) {
  for (auto i = x.items.rbegin(); i != x.items.rend() && i->from; ++i) {
    auto from = std::exchange(i->from, nullptr);
    count_answer(*from, i->number);
    confirm(*from);
  }
}

task<> outlets::park_or_give_up(outlet& x) {
  park(x);
  client_.progress.notify();
  auto now_ms = client_.bus().now_ms();
  auto waited_ms = now_ms - x.failing_since_ms.value_or(now_ms);
  auto queue = client_.hub().routes.newest(*x.target);
  auto timeout_ms = is_full() ? parked_full_ms : actors::lost_node_ms;
  if (!queue || (waited_ms < timeout_ms && !client_.shared().draining))
    co_return;
  // After a failure, the next round tries again.
  if (co_await client_.bus().change_object(loss_mark_of(*queue)))
    spdlog::warn("{} is lost: it is in the memory of node {}, which a "
                 "publisher has not reached for {} ms",
                 queue->log_key, queue->node(), waited_ms);
}

bool outlets::should_repeat(outlet& x, const failure& why) {
  auto now_ms = client_.bus().now_ms();
  auto since_ms = x.is_blocked && client_.is_live()
                    ? now_ms
                    : x.failing_since_ms.value_or(now_ms);
  x.failing_since_ms = since_ms;
  return is_retryable(why) && now_ms - since_ms < limits::amqp_timeout_ms
         && (client_.is_live() || !client_.shared().draining);
}

void outlets::set_blocked(outlet& x, const failure* why) {
  if (std::exchange(x.is_blocked, why != nullptr) == (why != nullptr))
    return;
  client_.progress.notify();
  if (why)
    client_.worker().warn_rarely("an AMQP publisher is blocked",
                                 client_.caller()->address() + ": "
                                   + why->detail);
  auto has_changed = why ? blocked_++ == 0 : --blocked_ == 0;
  if (!has_changed || !client_.hears_blocked || !client_.is_live())
    return;
  if (why)
    client_.send(0, method_id::connection_blocked, why->detail);
  else
    client_.send(0, method_id::connection_unblocked);
}

void outlets::conclude(outlet& x, size_t count,
                       const result<actors::queue_answer>& how) {
  // Whoever sets x-overflow wants the queue to drop what it has no room for.
  // And a caller that reads no replies must not end the connection of its
  // server.
  auto is_by_rule = how && (!how->lacks_memory || !x.target->object);
  size_t unnoticed = 0;
  size_t bytes = 0;
  for (size_t i = 0; i < count; ++i) {
    auto one = std::move(x.items.front());
    x.items.pop_front();
    if (one.shared)
      fan_out_bytes_ -= bytes_of_item(one.event);
    else
      bytes += bytes_of_item(one.event);
    auto has_failed = !how || std::ranges::binary_search(how->refused, i);
    if (!one.from) {
      unnoticed += has_failed && !is_by_rule ? 1 : 0;
      continue;
    }
    auto& from = *one.from;
    auto& entry = count_answer(from, one.number);
    if (has_failed) {
      entry.has_failed = from.has_failed = true;
      unnoticed += from.answers == ledger::mode::plain && !is_by_rule ? 1 : 0;
    }
    if (i + 1 == count || x.items.front().from != one.from)
      confirm(from);
  }
  EVENTD_ASSERT(bytes <= bytes_.bytes());
  bytes_.set(bytes_.bytes() - bytes);
  client_.progress.notify();
  if (how && !how->refused.empty() && unnoticed == 0 && x.target->object)
    client_.worker().warn_rarely_of(
      how->lacks_memory ? "a transient queue is out of memory"
                        : "a queue is at its length limit",
      x.target->log_key,
      fmt::format("{} has rejected {} messages of AMQP client {}; {}",
                  x.target->log_key, how->refused.size(),
                  client_.caller()->address(),
                  how->lacks_memory ? "give it a consumer, or delete it"
                                    : "its x-overflow is reject-publish"));
  if (how && unnoticed == 0)
    return;
  auto why = how ? failure{ec::overloaded, "its memory is full"} : how.error();
  why.detail = x.target->log_key + " has not taken "
               + std::to_string(how ? unnoticed : count)
               + " messages: " + why.detail;
  spdlog::warn("AMQP client {}: {}", client_.caller()->address(), why.detail);
  if (unnoticed > 0)
    client_.abort(refusal::of(why), method_id::basic_publish);
}

void outlets::confirm(ledger& x) {
  auto is_due = [&] { return !x.entries.empty() && x.entries[0].open == 0; };
  while (is_due()) {
    auto has_failed = x.entries[0].has_failed;
    size_t count = 0;
    for (; is_due() && x.entries[0].has_failed == has_failed; ++count) {
      if (const auto& span = x.entries[0].span)
        span->end(has_failed ? "nack" : "");
      x.entries.pop_front();
    }
    x.first += count;
    EVENTD_ASSERT(count <= entries_);
    entries_ -= count;
    if (x.answers == ledger::mode::confirms && !x.is_closed)
      client_.send(x.channel,
                   has_failed ? method_id::basic_nack : method_id::basic_ack,
                   x.first - 1, count > 1);
  }
}

} // namespace eventd::runtime::amqp
