// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/queue/hub.hpp"

#include <algorithm>

#include <caf/actor_cast.hpp>

#include "actors/base/text/token.hpp"
#include "actors/cluster/fitness.hpp"

namespace eventd::actors {

namespace {

void address_to_queue(routed_message& message) {
  const auto& content = message.mail->content();
  if (!content.match_elements<atom::call, queue_request>())
    return;
  const auto& to = *content.get_as<queue_request>(1).to;
  message.forward({to.node(), call_target::queue, to.shard, 0, to.uid, true});
}

} // namespace

queue_hub::queue_hub(caf::actor_system& system, forwarder_wiring forwarding,
                     member_versions cluster, std::function<int64_t()> clock,
                     memory_ptr pools)
  : wiring(std::move(forwarding)), members(std::move(cluster)),
    wall_ms(std::move(clock)), run(new_token().substr(0, 16)),
    forwarder(caf::actor_cast<queue_actor>(
      make_forwarder(system, wiring, address_to_queue))),
    memory(std::move(pools)) {}

bool queue_hub::is_away(uint64_t other) const {
  return other != node()
         && std::ranges::count(members.that_speak(feature::queues, 0), other)
              == 0;
}

bool queue_hub::is_unreachable(const route_target& x) const {
  if (x.node() == 0 || !is_away(x.node())
      || is_away(wiring.map->owner(shard_id{0}))
      || !members.all_speak(feature::health_reports))
    return false;
  if (x.spec().auto_deletes || !x.queue.value().connection.empty())
    return true;
  // Other queues may have a backlog, which one broken link must not cost them.
  auto fitness = wiring.map->fitness();
  return fitness
         && std::ranges::none_of(fitness->reports, [&](const auto& peer) {
              return !is_away(peer.first)
                     && std::ranges::count(peer.second.links, x.node()) > 0;
            });
}

bool queue_hub::has_ended(const route_target& x) const {
  if (x.is_lost())
    return true;
  if (!x.queue || x.node() != node())
    return false;
  return x.object
           ? x.queue->run != run
           : !wiring.locals->find({.kind = call_target::queue, .name = x.uid});
}

byte_semaphore::demand queue_hub::demand_of(const queue_request& publish,
                                            uint64_t backlog) const {
  // A queue in this node's memory makes no copy, so it never waits.
  if (publish.to->node() == node())
    return {};
  // A node that hangs must not hold up the copies for the others.
  byte_semaphore::demand all{0, std::to_string(node_of(*publish.to)), backlog};
  for (const auto& event : publish.events)
    all.bytes += event.records().size() + message_overhead_bytes;
  // But other calls wait behind a huge copy, so a node sends one at a time.
  if (all.bytes > limits::fan_out_bytes_max)
    all.key = "huge";
  return all;
}

uint64_t queue_hub::new_receiver() {
  constexpr uint64_t nodes = 1'021; // A prime, so that 1 000 and 2 000 differ.
  auto now_us = static_cast<uint64_t>(wall_ms()) * 1'000;
  if (auto last = last_receiver_us_.load(); last < now_us)
    last_receiver_us_.compare_exchange_strong(last, now_us);
  return ++last_receiver_us_ * nodes + node() % nodes;
}

} // namespace eventd::actors
