// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/amqp/channel.hpp"

#include <algorithm>

#include "actors/base/text/debug_log.hpp"
#include "actors/base/text/token.hpp"
#include "runtime/extensions/amqp/permissions.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime::amqp {

using enum method_id;

outcome<pending> channel::take(method& x) {
  auto now = [](const outcome<>& done) {
    return done ? outcome<pending>{} : outcome<pending>{done.error()};
  };
  if (sending_.awaits_content())
    return now(take_content({frame_type::method, number_, {}}));
  switch (x.id) {
  case basic_publish: {
    auto exchange = EVENTD_TRY(sending_.begin(x));
    if (exchange && !exchange->object)
      return pending{objects_.realize(exchange)};
    return {};
  }
  case basic_ack:
  case basic_nack:
  case basic_reject:
  case basic_recover:
  case basic_recover_async:
    return now(settle(x));
  case exchange_declare:
  case exchange_delete:
  case exchange_bind:
  case exchange_unbind:
    return pending{on_exchange(x)};
  case queue_declare:
  case queue_bind:
  case queue_unbind:
  case queue_purge:
  case queue_delete:
  case basic_consume:
  case basic_get:
    return pending{on_queue(x)};
  case basic_cancel:
    return pending{cancel(x)};
  case tx_commit:
  case tx_rollback:
    return pending{end_transaction(x)};
  case channel_close:
    return pending{close()};
  default:
    return now(set_option(x));
  }
}

outcome<> channel::settle(const method& x) {
  if (x.id != basic_recover && x.id != basic_recover_async)
    return receiving_.settle(x.delivery_tag, x.multiple,
                             x.id == basic_ack ? verdict::ack
                             : x.requeue       ? verdict::requeue
                                               : verdict::reject,
                             sending_.mode() == ledger::mode::transactions);
  if (!x.requeue)
    return refusal{reply_code::not_implemented, "requeue=false"};
  auto done = receiving_.settle(0, true, verdict::requeue, false);
  return x.id == basic_recover ? reply(x, basic_recover_ok) : done;
}

outcome<> channel::set_option(const method& x) {
  switch (x.id) {
  case basic_qos:
    if (x.size != 0)
      return refusal{reply_code::not_implemented,
                     "prefetch_size!=0 (" + std::to_string(x.size) + ")"};
    receiving_.set_prefetch(x.count, x.global);
    return reply(x, basic_qos_ok);
  case confirm_select:
  case tx_select: {
    auto is_tx = x.id == tx_select;
    auto ok = sending_.select(is_tx ? ledger::mode::transactions
                                    : ledger::mode::confirms);
    return ok ? reply(x, is_tx ? tx_select_ok : confirm_select_ok) : ok;
  }
  case channel_flow:
    if (!x.active)
      return refusal{reply_code::not_implemented, "channel.flow active=false"};
    return reply(x, channel_flow_ok, true);
  case access_request: // Of AMQP 0-8. Some clients still send it.
    return reply(x, access_request_ok, uint16_t{1});
  case basic_cancel_ok:
  case channel_close_ok:
    return {};
  default:
    return refusal{reply_code::command_invalid,
                   "methods of the connection belong on channel 0"};
  }
}

task<outcome<>> channel::on_exchange(const method& x) {
  EVENTD_CO_TRY(check_permission(client_, x));
  auto change = x.id == exchange_declare  ? objects_.declare_exchange(x)
                : x.id == exchange_delete ? objects_.delete_exchange(x)
                                          : objects_.bind(x);
  auto done = co_await std::move(change);
  co_return !done ? done
                  : reply(x, x.id == exchange_declare  ? exchange_declare_ok
                             : x.id == exchange_delete ? exchange_delete_ok
                             : x.id == exchange_bind   ? exchange_bind_ok
                                                       : exchange_unbind_ok);
}

task<outcome<>> channel::on_queue(method& x) {
  if (x.queue.empty() && (x.id != queue_declare || x.passive)) {
    if (last_queue_.empty())
      co_return refusal{reply_code::not_found, "no previously declared queue"};
    x.queue = last_queue_;
    x.key = x.key.empty() ? x.queue : x.key;
  }
  if (x.id != queue_declare) // That may have no name yet.
    EVENTD_CO_TRY(check_permission(client_, x));
  if (x.id == queue_bind || x.id == queue_unbind) {
    auto done = co_await objects_.bind(x);
    co_return done
      ? reply(x, x.id == queue_bind ? queue_bind_ok : queue_unbind_ok)
      : done;
  }
  // The client expects to see what it has published and settled before.
  // But a get or a purge may make the room that those messages wait for.
  if (x.id != basic_consume)
    co_await client_.wait_until(
      [this] { return out_.is_idle() || out_.is_blocked(); });
  co_await receiving_.flush();
  if (has_ended_)
    co_return outcome<>{};
  if (x.id == queue_declare)
    co_return co_await declare(x);
  if (x.id == queue_purge || x.id == queue_delete)
    co_return co_await empty_queue(x);
  if (x.id == basic_consume && x.queue == actors::reply_queue)
    co_return co_await receiving_.consume_replies(x);
  EVENTD_CO_ASSIGN(auto queue,
                   objects_.find_queue(x.queue, "create", "consumers"));
  if (x.id == basic_get)
    co_return co_await receiving_.get(x, queue);
  co_return co_await receiving_.consume(x, queue);
}

task<outcome<>> channel::declare(const method& x) {
  auto name = x.queue.empty() ? "amq.gen-" + actors::new_token().substr(0, 22)
                              : std::string{x.queue};
  auto named = x;
  named.queue = name;
  EVENTD_CO_TRY(check_permission(client_, named));
  EVENTD_CO_ASSIGN(auto found, co_await objects_.declare_queue(x, name));
  last_queue_ = name;
  co_return reply(x, queue_declare_ok, name, static_cast<uint32_t>(found.count),
                  static_cast<uint32_t>(found.report().consumers));
}

/// As from RabbitMQ, delete-ok comes before the basic.cancel that it causes.
task<outcome<>> channel::empty_queue(const method& x) {
  receiving_.delay_cancels(true);
  EVENTD_CO_ASSIGN(auto count, co_await objects_.empty_queue(x));
  auto done = reply(x, x.id == queue_purge ? queue_purge_ok : queue_delete_ok,
                    static_cast<uint32_t>(count));
  receiving_.delay_cancels(false);
  co_return done;
}

task<outcome<>> channel::cancel(const method& x) {
  outcome<> done;
  auto consumer = co_await receiving_.cancel(x.consumer_tag);
  if (consumer && consumer->saw_retirement)
    done = co_await objects_.remove(consumer->target);
  co_return done ? reply(x, basic_cancel_ok, x.consumer_tag) : done;
}

task<outcome<>> channel::end_transaction(const method& x) {
  if (sending_.mode() != ledger::mode::transactions)
    co_return refusal{reply_code::precondition_failed,
                      "channel is not transactional"};
  if (x.id == tx_rollback) {
    sending_.rollback();
    receiving_.rollback();
    co_return reply(x, tx_rollback_ok);
  }
  // In this order, a crash repeats work, and loses none.
  EVENTD_CO_TRY(co_await sending_.commit());
  receiving_.commit();
  co_await receiving_.flush();
  co_return reply(x, tx_commit_ok);
}

// -- the end ------------------------------------------------------------------

void channel::pass_second() {
  std::erase_if(leaving_, [](const auto& x) { return x->has_ended(); });
  auto ok = receiving_.pass_second();
  if (ok)
    ok = sending_.check_unfinished();
  if (!ok)
    refuse(ok.error(), none);
}

void channel::refuse(const refusal& why, method_id cause) {
  // A library does not repeat a recovery that has failed with a channel error.
  if (why.code == reply_code::not_found
      && (cause == queue_bind || cause == exchange_bind
          || cause == basic_consume))
    for (const auto& gone : client_.losses.swept(client_.hub().routes))
      if (why.missing
          == client_.title(gone->queue ? "queue" : "exchange",
                           gone->spec().name))
        client_.report_loss(*gone);
  if (has_ended_)
    return;
  if (why.ends_connection())
    return client_.abort(why, cause);
  EVENTD_DEBUG("AMQP client {}: channel {} closed ({}): {}",
               client_.caller()->address(), number_, method_name(cause),
               why.text());
  end();
  client_.send(number_, channel_close, why.code, why.text(), cause);
}

void channel::end() {
  if (std::exchange(has_ended_, true))
    return;
  sending_.end();
  leaving_ = receiving_.end();
}

task<> channel::wait_for_queues() {
  auto all = std::exchange(leaving_, {});
  co_await client_.wait_until(
    [&] { return std::ranges::all_of(all, &receiver::has_ended); });
  // If this fails, the queue still deletes itself.
  for (const auto& x : all)
    if (x->saw_retirement)
      co_await objects_.remove(x->target);
}

task<outcome<>> channel::close() {
  if (sending_.has_open())
    co_await out_.finish();
  end();
  co_await wait_for_queues();
  if (client_.is_live())
    client_.send(number_, channel_close_ok);
  co_return outcome<>{};
}

} // namespace eventd::runtime::amqp
