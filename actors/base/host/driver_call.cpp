// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/host/driver_call.hpp"

#include <chrono>

#include <caf/actor_cast.hpp>

namespace eventd::actors {

/// The function sends the answer to a request that was never sent.
std::function<void()> resume_in(caf::scheduled_actor& self,
                                std::function<void()> then) {
  auto id = self.new_request_id(caf::message_priority::normal).response_id();
  self.add_multiplexed_response_handler(
    id, caf::behavior{[then = std::move(then)](bool) { then(); }});
  return [actor = caf::strong_actor_ptr{self.ctrl()}, id] {
    actor->get()->eq_impl(id, nullptr, nullptr, true);
  };
}

driver_caller::driver_caller(caf::actor_config& config)
  : caf::event_based_actor(config) {
  set_exit_handler([this](caf::exit_msg& x) { end(x.reason); });
}

void driver_caller::append_to(engine_log& log, event_batch events,
                              std::function<void(append_report)> then) {
  auto size = events.size();
  log.append(std::move(events),
             later<append_report>([size, then](result<append_report> x) {
               then(x ? std::move(*x)
                      : refuse_all(size, {ec::timeout,
                                          "the channel has moved; the outcome "
                                          "is unknown"}));
             }));
}

void driver_caller::end(const caf::error& why) {
  has_ended = true;
  // A handler may make another call.
  while (!calls_.empty())
    calls_.extract(calls_.begin()).mapped()(stopped());
  quit(why);
}

} // namespace eventd::actors
