// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/engine/rabbitmq/prober.hpp"

namespace eventd::runtime::engine::rabbitmq {

namespace {

/// With more, all are forgotten and probed again.
constexpr size_t allowed_exchanges_max = 4'096;

/// All sinks of a server share one look for an alarm in this time.
constexpr std::chrono::seconds alarm_pause{1};

} // namespace

result<void> prober::check(const actors::topic_plan& plan, bool doubts_right) {
  auto was_blocked = !link_.blockage().empty();
  auto got = link_.read();
  while (got && got->method != 0)
    got = link_.read();
  // The answer to the probe that has met the alarm may still come.
  if (was_blocked && link_.blockage().empty())
    link_.close();
  if (!link_.is_connected() || allowed_.size() >= allowed_exchanges_max)
    allowed_.clear();
  std::pair key{plan.name, plan.subject};
  if (doubts_right)
    allowed_.erase(key);
  if (link_.blockage().empty() && !allowed_.contains(key)) {
    // Another failure, such as a limit of connections, may be ours alone.
    if (auto done = probe(plan, false); !done)
      return done.error().server_code == AMQP_ACCESS_REFUSED ? done
                                                             : result<void>{};
    allowed_.insert(key);
    alarm_due_ = clock::now() + alarm_pause;
  } else if (link_.blockage().empty() && clock::now() >= alarm_due_) {
    // The default exchange has no queue without a name. If we may not write to
    // it, only events show an alarm.
    auto done = probe({}, true);
    alarm_due_ = !done && done.error() == ec::forbidden
                   ? clock::time_point::max()
                   : clock::now() + alarm_pause;
  }
  if (!link_.blockage().empty())
    return failure{ec::unreachable, link_.blockage(), because{"EngineFull"}};
  return {};
}

result<void> prober::probe(const actors::topic_plan& plan, bool is_valid) {
  // The server checks the rights first, and then finds that this is no number.
  amqp_basic_properties_t properties{};
  properties._flags = is_valid ? 0 : AMQP_BASIC_EXPIRATION_FLAG;
  properties.expiration
    = bytes_of("harmless: eventd tests its right to publish");
  // The transaction undoes a message that the server takes.
  amqp_tx_select_t begin{};
  amqp_tx_rollback_t undo{};
  auto done = link_.open_and_call(AMQP_TX_SELECT_METHOD, &begin);
  if (done)
    done = link_.publish(plan, properties, "");
  if (done)
    done = link_.send(AMQP_TX_ROLLBACK_METHOD, &undo);
  if (!done)
    return done;
  for (auto end = clock::now() + patience; clock::now() < end;) {
    auto got = link_.read();
    if (!got && got.error().server_code != AMQP_PRECONDITION_FAILED)
      return got.error();
    if (!got || got->method != 0 || !link_.blockage().empty())
      return {};
    link_.wait(-1, 100);
  }
  link_.close();
  return unreachable("RabbitMQ does not answer a publisher");
}

} // namespace eventd::runtime::engine::rabbitmq
