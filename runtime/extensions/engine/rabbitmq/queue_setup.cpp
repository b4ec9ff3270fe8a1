// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/engine/rabbitmq/queue_setup.hpp"

#include "runtime/extensions/engine/rabbitmq/worker.hpp"

namespace eventd::runtime::engine::rabbitmq {

namespace {

constexpr std::chrono::seconds binding_pause{2};

/// Returns the type of an exchange from the refusal to declare it as "headers".
std::string exchange_type_in(const failure& why) {
  if (why.server_code != AMQP_PRECONDITION_FAILED)
    return {};
  // The server compares the type first.
  if (why.detail.find("inequivalent arg 'type'") == std::string::npos)
    return "headers";
  for (std::string type : {"direct", "fanout", "topic"})
    if (why.detail.ends_with("current is '" + type + "'"))
      return type;
  return {};
}

} // namespace

queue_setup::queue_setup(const actors::inbox_plan& plan,
                         const actors::engine_access& access,
                         const driver_wiring& wiring)
  : queue(plan.names.empty() ? "" : plan.names[0]), plan_(plan),
    link_(access, wiring) {}

result<void> queue_setup::begin(actors::inbox_page& update) {
  if (queue.empty())
    return failure{ec::invalid_config, "the queue has no name",
                   because{"ConfigInvalid"}};
  auto done = check_names({queue, plan_.group});
  if (done && plan_.may_create)
    done = create_queue(update);
  if (done)
    done = refuse_stream();
  if (done && plan_.may_create) {
    done = declare_exchange(link_, plan_.group, true);
    if (done)
      done = inspect_exchange(update);
    if (done)
      done = bind();
  }
  link_.close(); // The user may be allowed only one connection.
  watch_due_ = clock::now() + binding_pause;
  return done;
}

void queue_setup::watch(actors::inbox_page& update) {
  if (auto began = clock::now(); plan_.may_create && began >= watch_due_) {
    auto done = bind_again(update);
    auto before = std::exchange(problem_, {});
    if (!done)
      problem_ = "the queue cannot be bound to the exchange '" + plan_.group
                 + "', so it may miss messages: " + done.error().detail;
    if (!done && before.empty())
      update.warn(problem_);
    // Messages wait meanwhile, so this may take only a tenth of the time.
    watch_due_ = began + binding_pause + 10 * (clock::now() - began);
  }
  // Without a connection, nothing is known against the binding.
  update.obstacle
    = problem_.empty() || !link_.is_connected() ? doubt_ : problem_;
}

result<void> queue_setup::bind_again(actors::inbox_page& update) {
  if (problem_.empty())
    return bind();
  // An exchange of another type is not ours to create.
  auto done = declare_exchange(link_, plan_.group, exchange_type_ == "headers");
  if (done)
    done = inspect_exchange(update);
  return done ? bind() : done;
}

void queue_setup::note_message(actors::inbox_page& update) {
  if (std::exchange(doubt_, {}).empty())
    return;
  update.known = std::set{mark("reads")};
  update.obstacle.clear();
}

std::string queue_setup::mark(const char* verb) const {
  return verb + (' ' + queue) + " in " + plan_.access.space;
}

result<void> queue_setup::create_queue(actors::inbox_page& update) {
  is_own_ = plan_.known.contains(mark("created"));
  auto done = declare_queue(link_, queue, false);
  if (done || done.error() != ec::not_found)
    return done;
  done = declare_queue(link_, queue, true, plan_.queue_type);
  if (!done)
    return done;
  if (std::exchange(is_own_, true))
    update.warn(
      "the queue '" + queue
      + "' was gone and has been created again; messages may be missing");
  update.known = std::set{mark("created")};
  return {};
}

/// A stream keeps no position for a consumer, so it would skip all that comes
/// while the source is away. AMQP cannot ask for the type of a queue, but only
/// a stream accepts this consumer.
result<void> queue_setup::refuse_stream() {
  amqp_basic_qos_t limit{0, 1, 0};
  auto done = link_.open_and_call(AMQP_BASIC_QOS_METHOD, &limit);
  if (!done || !link_.is_at_least(3, 10))
    return done;
  auto offset = text_entry("x-stream-offset", "next");
  amqp_basic_consume_t demand{};
  demand.queue = bytes_of(queue);
  demand.arguments = {1, &offset};
  done = link_.call(AMQP_BASIC_CONSUME_METHOD, &demand);
  if (done)
    return failure{ec::invalid_config,
                   "the queue '" + queue
                     + "' is a stream, which a RabbitmqSource cannot read; "
                       "use a classic or a quorum queue",
                   because{"NotSupported"}};
  if (done.error().server_code == AMQP_PRECONDITION_FAILED)
    return {};
  return done;
}

/// Finds out the type, and warns if the binding will not take every message.
result<void> queue_setup::inspect_exchange(actors::inbox_page& update) {
  amqp_exchange_declare_t x{};
  x.exchange = bytes_of(plan_.group);
  x.type = bytes_of("headers");
  x.durable = 1;
  auto done = link_.open_and_call(AMQP_EXCHANGE_DECLARE_METHOD, &x);
  if (!link_.is_connected())
    return done;
  exchange_type_ = done ? "headers" : exchange_type_in(done.error());
  auto exchange = "the exchange '" + plan_.group + "'";
  const auto* advice = "; bind the queue with the keys that you need, and set "
                       "predeclared to true";
  auto too_narrow = exchange + " has the type " + exchange_type_
                    + ", and the binding that eventd adds takes only messages "
                      "without a routing key"
                    + advice;
  auto needs_keys = exchange_type_ == "topic" && !is_own_;
  // An exchange that was created again has lost the keys that were bound.
  auto has_worked = problem_.empty() && plan_.known.contains(mark("reads"));
  doubt_ = needs_keys && !has_worked ? too_narrow : "";
  if (needs_keys || exchange_type_ == "direct")
    update.warn(too_narrow);
  else if (exchange_type_.empty())
    update.warn("eventd cannot tell whether its binding takes every message of "
                + exchange + advice);
  return {};
}

/// The empty key is Knative's. "#" takes all messages of a topic exchange,
/// which would flood a queue that somebody else has made and bound.
result<void> queue_setup::bind() {
  auto match = text_entry("x-match", "all");
  amqp_queue_bind_t binding{0, bytes_of(queue), bytes_of(plan_.group), {},
                            0, {1, &match}};
  auto done = link_.open_and_call(AMQP_QUEUE_BIND_METHOD, &binding);
  // It does no harm to other types, and the type can change behind our back.
  binding.routing_key = bytes_of("#");
  return done && is_own_ ? link_.open_and_call(AMQP_QUEUE_BIND_METHOD, &binding)
                         : done;
}

} // namespace eventd::runtime::engine::rabbitmq
