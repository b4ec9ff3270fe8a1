// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>

#include <caf/scheduled_actor.hpp>

namespace eventd::actors {

/// Returns the time of an actor's steady clock, which tests can advance.
template <class Actor>
int64_t clock_ms(Actor* self) {
  return self->clock().now().time_since_epoch() / std::chrono::milliseconds{1};
}

/// Lets the actor call `then` after this time, unless it has ended by then.
/// The timer is the timeout of a request that is never sent. A delayed message
/// would keep an actor that has ended in memory.
inline void run_after(caf::scheduled_actor* self, int64_t wait_ms,
                      std::function<void()> then) {
  auto timer = self->new_request_id(caf::message_priority::normal);
  self->add_multiplexed_response_handler(
    timer.response_id(),
    caf::behavior{[then = std::move(then)](caf::error&) { then(); }});
  std::chrono::milliseconds wait{std::max<int64_t>(wait_ms, 0)};
  self->request_response_timeout(caf::duration{wait}, timer);
}

} // namespace eventd::actors
