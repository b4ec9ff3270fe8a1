// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How SUPERVISOR stops its children gracefully.

#include "actors/supervisor/supervisor.hpp"

#include <chrono>
#include <memory>
#include <utility>

#include <caf/actor_cast.hpp>
#include <caf/exit_reason.hpp>

#include "actors/subscription/subscription.hpp"

namespace eventd::actors {

namespace {

/// An actor that ends while it rests never answers in CAF 0.17.
constexpr std::chrono::milliseconds children_rest_patience{rest_ms_max + 250};

} // namespace

caf::result<caf::unit_t> supervisor_state::rest(shard_id shard) {
  auto promise = self_->make_response_promise<caf::unit_t>();
  let_rest(
    [this, shard](const subscription_child& x) {
      auto owner = channels_.find(x.channel);
      return owner != channels_.end() && owner->second.info.shard == shard;
    },
    [promise]() mutable { promise.deliver(caf::unit); });
  return promise;
}

void supervisor_state::let_rest(
  const std::function<bool(const subscription_child&)>& is_meant,
  std::function<void()> then) {
  // This function counts as one, so that `then` is not called too early.
  auto open = std::make_shared<size_t>(1);
  auto rested = [open, then = std::move(then)] {
    if (--*open == 0)
      then();
  };
  for (const auto& [uid, x] : subscriptions_) {
    if (!x.actor || !is_meant(x))
      continue;
    ++*open;
    self_
      ->request(caf::actor_cast<caf::actor>(x.actor), children_rest_patience,
                atom::rest_v)
      .then(rested, [rested](const caf::error&) { rested(); });
  }
  rested();
}

caf::result<caf::unit_t> supervisor_state::stop() {
  stopping_ = true;
  channel_actors_.close();
  subscription_actors_.close();
  stopped_ = self_->make_response_promise<caf::unit_t>();
  auto promise = stopped_;
  let_rest([](const subscription_child&) { return true; },
           [this] { end_children(); });
  return promise;
}

void supervisor_state::end_children() {
  auto end_child = [this](const auto& actor) {
    if (!actor)
      return;
    ending_.insert(actor.address());
    self_->send_exit(actor, caf::exit_reason::user_shutdown);
  };
  for (auto& [uid, x] : subscriptions_)
    end_child(x.actor);
  for (auto& [id, x] : channels_)
    end_child(x.actor);
  for (auto& [address, x] : leaving_)
    ending_.insert(address);
  if (ending_.empty())
    stopped_.deliver(caf::unit);
}

} // namespace eventd::actors
