// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/bridge.hpp"

#include <boost/asio/post.hpp>
#include <caf/error.hpp>
#include <caf/exit_reason.hpp>

#include "actors/base/errors/error.hpp"
#include "storage/model/limits.hpp"

namespace eventd::runtime {

namespace {

/// A request's id: [life, 32 bits][index in `slots_` + 1, 24 bits].
constexpr unsigned place_bits = 24;
constexpr uint64_t place_mask = (uint64_t{1} << place_bits) - 1;
static_assert(limits::bridge_asks_max < place_mask);

} // namespace

std::optional<failure> failure_in(const caf::type_erased_tuple& answer) {
  if (!answer.match_elements<caf::error>())
    return std::nullopt;
  const auto& why = answer.get_as<caf::error>(0);
  if (why.category() == caf::atom("exit"))
    return failure{ec::actor_died, "the actor ended before it answered"};
  return from_caf(why);
}

void bridge::handle(caf::mailbox_element& what) {
  if (what.mid.is_response())
    return handle_answer(what);
  auto& content = what.content();
  if (content
        .match_elements<actors::atom::deliver, actors::delivery_request>()) {
    delivery_promise promise{strong(), std::move(what.sender), what.mid};
    if (!closed_)
      roles_.on_deliver(content.move_if_unshared<actors::delivery_request>(1),
                        std::move(promise));
  } else if (closed_) {
    return;
  } else if (content.match_elements<actors::atom::route, std::string,
                                    actors::channel_actor>()) {
    roles_.on_route(content.get_as<std::string>(1),
                    content.get_as<actors::channel_actor>(2));
  } else if (content.match_elements<actors::atom::unroute, std::string>()) {
    roles_.on_unroute(content.get_as<std::string>(1));
  }
  // Anything else is a system message, which a bridge ignores. Its lifetime
  // depends on the gateway, and not on another actor.
}

void bridge::handle_answer(caf::mailbox_element& what) {
  auto id = what.mid.request_id().integer_value();
  auto index = static_cast<size_t>(id & place_mask) - 1;
  if (index >= slots_.size() || !slots_[index].who
      || slots_[index].life != static_cast<uint32_t>(id >> place_bits))
    return; // The caller has already given up.
  release(index)->complete(what.content());
}

std::unique_ptr<pending_ask> bridge::release(size_t index) {
  ++slots_[index].life;
  free_slots_.push_back(static_cast<uint32_t>(index));
  return std::move(slots_[index].who);
}

std::optional<caf::message_id> bridge::expect(std::unique_ptr<pending_ask> who,
                                              uint64_t timeout_s,
                                              bool is_wait) {
  auto fail_soon = [&](const failure& why) {
    // A handler must not run inside the call that starts its request.
    net::post(executor(), [x = std::move(who), why] { x->fail(why); });
    return std::nullopt;
  };
  if (closed_ || (is_wait && waits_interrupted_))
    return fail_soon(node_stops());
  if (free_slots_.empty()) {
    if (slots_.size() >= limits::bridge_asks_max)
      return fail_soon(
        {ec::overloaded, "too many requests are waiting for an actor"});
    free_slots_.push_back(static_cast<uint32_t>(slots_.size()));
    slots_.emplace_back();
  }
  auto index = free_slots_.back();
  free_slots_.pop_back();
  auto& place = slots_[index];
  place.who = std::move(who);
  place.deadline = sweeps_ + timeout_s + 1;
  place.is_wait = is_wait;
  return caf::make_message_id(uint64_t{place.life} << place_bits
                              | (uint64_t{index} + 1));
}

void bridge::sweep() {
  ++sweeps_;
  for (size_t i = 0; i < slots_.size(); ++i)
    if (slots_[i].who && slots_[i].deadline <= sweeps_)
      release(i)->fail(
        {ec::timeout, "no answer in time; the outcome is unknown"});
}

void bridge::end_waits(const failure& why) {
  for (size_t i = 0; i < slots_.size(); ++i)
    if (slots_[i].who && slots_[i].is_wait)
      release(i)->fail(why);
}

void bridge::interrupt_waits() {
  waits_interrupted_ = true;
  end_waits(node_stops());
}

void bridge::close() {
  if (closed_)
    return;
  closed_ = true;
  close_inbox();
  for (size_t i = 0; i < slots_.size(); ++i)
    if (slots_[i].who)
      release(i)->fail(node_stops());
  cleanup(caf::exit_reason::normal, /*host=*/nullptr);
}

} // namespace eventd::runtime
