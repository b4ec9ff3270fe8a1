// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/queue/hub.hpp"

#include <algorithm>

#include <caf/actor_system.hpp>
#include <caf/make_actor.hpp>
#include <caf/monitorable_actor.hpp>

#include "actors/protocol/error.hpp"
#include "actors/text/token.hpp"

namespace eventd::actors {

namespace {

/// It has no mailbox, and works on the thread of the sender.
class queue_proxy final : public caf::monitorable_actor {
public:
  queue_proxy(caf::actor_config& config, forwarder_wiring wiring)
    : caf::monitorable_actor(config), wiring_(std::move(wiring)) {}

  const char* name() const override { return "eventd.queue_proxy"; }

  using caf::abstract_actor::enqueue;

  void enqueue(caf::mailbox_element_ptr what,
               caf::execution_unit* host) override {
    if (!what->content().match_elements<atom::call, queue_request>())
      return; // A system message.
    const auto& x = *what->content().get_as<queue_request>(1).to;
    call_address to{x.node() != 0 ? x.node() : wiring_.map->owner(x.shard),
                    call_target::queue,
                    x.shard,
                    0,
                    x.uid,
                    true};
    failure why{ec::not_leader, "it is starting, or moving to another node"};
    if (wiring_.map->is_behind()) {
      why.detail = wiring_.map->why_unavailable();
    } else if (to.node == wiring_.map->self()) {
      if (auto actor = wiring_.locals->find(to))
        return actor->enqueue(std::move(what), host);
    } else if (to.node != 0 && wiring_.link) {
      auto call = caf::make_message(atom::call_v, std::move(to),
                                    what->move_content_to_message());
      return wiring_.link->enqueue(what->sender, what->mid, call, host);
    }
    if (what->sender && what->mid.is_request())
      what->sender->enqueue(ctrl(), what->mid.response_id(),
                            caf::make_message(to_caf(why)), host);
  }

private:
  const forwarder_wiring wiring_;
};

queue_actor make_queue_proxy(caf::actor_system& system,
                             const forwarder_wiring& wiring) {
  caf::actor_config config;
  return caf::actor_cast<queue_actor>(
    caf::make_actor<queue_proxy, caf::strong_actor_ptr>(
      system.next_actor_id(), system.node(), &system, config, wiring));
}

} // namespace

queue_hub::queue_hub(caf::actor_system& system, forwarder_wiring forwarding,
                     member_versions cluster, std::function<int64_t()> clock)
  : wiring(std::move(forwarding)), members(std::move(cluster)),
    wall_ms(std::move(clock)), run(new_token().substr(0, 16)),
    proxy(make_queue_proxy(system, wiring)) {}

bool queue_hub::is_away(uint64_t other) const {
  return other != node()
         && std::ranges::count(members.that_speak(queues_protocol, 0), other)
              == 0;
}

bool queue_hub::has_ended(const route_target& x) const {
  if (!x.queue || x.node() != node())
    return false;
  return x.object
           ? x.queue->run != run
           : !wiring.locals->find({.kind = call_target::queue, .name = x.uid});
}

uint64_t queue_hub::new_receiver() {
  constexpr uint64_t nodes = 1'021; // A prime, so that 1 000 and 2 000 differ.
  auto now_us = static_cast<uint64_t>(wall_ms()) * 1'000;
  if (auto last = last_receiver_us_.load(); last < now_us)
    last_receiver_us_.compare_exchange_strong(last, now_us);
  return ++last_receiver_us_ * nodes + node() % nodes;
}

} // namespace eventd::actors
