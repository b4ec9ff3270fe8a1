// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/engine/rabbitmq/worker.hpp"

#include <poll.h>
#include <sys/eventfd.h>
#include <unistd.h>

namespace eventd::runtime::engine::rabbitmq {

namespace {

/// Looks first, because declaring fails if the settings differ, and needs more
/// rights.
result<void> look_or_declare(connection& link, amqp_method_number_t method,
                             void* arguments, amqp_boolean_t& is_passive,
                             bool may_create) {
  is_passive = 1;
  auto done = link.open_and_call(method, arguments);
  // The queue exists, but only one connection may read it.
  if (!done && done.error().server_code == AMQP_RESOURCE_LOCKED)
    return {};
  if (done || done.error() != ec::not_found || !may_create)
    return done;
  is_passive = 0;
  return link.open_and_call(method, arguments);
}

} // namespace

worker::worker(const actors::engine_access& access, const driver_wiring& wiring)
  : link_(access, wiring), bell_(eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) {}

worker::~worker() {
  if (can_run())
    ::close(bell_);
}

void worker::stop() {
  is_stopped_ = true;
  wake();
}

void worker::wake() const {
  eventfd_write(bell_, 1);
}

void worker::sleep(bool has_deadlines) {
  link_.wait(bell_, has_deadlines ? 100 : 1'000);
  eventfd_t rings = 0;
  eventfd_read(bell_, &rings);
}

void worker::sleep_without_input() const {
  pollfd bell{bell_, POLLIN, 0};
  poll(&bell, 1, 1'000);
  eventfd_t rings = 0;
  eventfd_read(bell_, &rings);
}

result<void> declare_queue(connection& link, std::string_view name,
                           bool may_create, std::string_view type) {
  amqp_queue_declare_t x{};
  auto entry = text_entry("x-queue-type", type);
  if (!type.empty())
    x.arguments = {1, &entry};
  x.queue = bytes_of(name);
  x.durable = 1;
  return look_or_declare(link, AMQP_QUEUE_DECLARE_METHOD, &x, x.passive,
                         may_create);
}

result<void> declare_exchange(connection& link, std::string_view name,
                              bool may_create) {
  amqp_exchange_declare_t x{};
  x.exchange = bytes_of(name);
  x.type = bytes_of("headers");
  x.durable = 1;
  return look_or_declare(link, AMQP_EXCHANGE_DECLARE_METHOD, &x, x.passive,
                         may_create);
}

} // namespace eventd::runtime::engine::rabbitmq
