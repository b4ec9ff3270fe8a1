// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/cluster/forwarder.hpp"

#include <string>
#include <utility>

#include <caf/actor_system.hpp>
#include <caf/make_actor.hpp>
#include <caf/monitorable_actor.hpp>

#include "actors/base/errors/error.hpp"
#include "actors/base/protocol/atoms.hpp"

namespace eventd::actors {

namespace {

class forwarder final : public caf::monitorable_actor {
public:
  forwarder(caf::actor_config& config, forwarder_wiring wiring,
            std::function<void(routed_message&)> address)
    : caf::monitorable_actor(config), wiring_(std::move(wiring)),
      address_(std::move(address)) {}

  const char* name() const override { return "eventd.forwarder"; }

  using caf::abstract_actor::enqueue;

  void enqueue(caf::mailbox_element_ptr mail,
               caf::execution_unit* thread) override {
    // CAF's own messages have no verb. An exit must not reach the actor.
    const auto& content = mail->content();
    if (content.empty() || !content.match_element<caf::atom_value>(0))
      return;
    routed_message message{wiring_, *this, std::move(mail), thread};
    address_(message);
  }

private:
  const forwarder_wiring wiring_;
  const std::function<void(routed_message&)> address_;
};

bool is_safe_to_repeat(caf::atom_value verb) {
  return verb == atom::read::value || verb == atom::locate::value
         || verb == atom::await::value || verb == atom::status::value
         || verb == atom::append_if::value || verb == atom::erase::value
         || verb == atom::erased::value || verb == atom::moved::value;
}

/// Returns 0 if no node can take the message now.
uint64_t node_for(const call_address& to, const shard_map& map) {
  if (map.is_behind())
    return 0;
  return to.node != 0 ? to.node : map.owner(to.shard);
}

failure why_not_forwarded(const call_address& to, const shard_map& map) {
  if (to.node != 0)
    return not_running(to);
  if (auto why = map.why_unavailable(); !why.empty())
    return {ec::not_leader, std::string{why}};
  return {ec::not_leader, "no node leads shard "
                            + std::to_string(to.shard.value)
                            + " at the moment"};
}

} // namespace

void routed_message::forward(call_address to) {
  to.node = node_for(to, *wiring.map);
  if (forward_here(to))
    return;
  if (to.node == 0 || to.node == wiring.map->self() || !wiring.link)
    return answer(
      caf::make_message(to_caf(why_not_forwarded(to, *wiring.map))));
  to.repeatable
    = to.repeatable
      || is_safe_to_repeat(mail->content().get_as<caf::atom_value>(0));
  auto call = caf::make_message(atom::call_v, std::move(to),
                                mail->move_content_to_message());
  wiring.link->enqueue(mail->sender, mail->mid, std::move(call), thread);
}

bool routed_message::forward_here(const call_address& to) {
  if (node_for(to, *wiring.map) != wiring.map->self())
    return false;
  auto actor = wiring.locals->find(to);
  if (actor)
    actor->enqueue(std::move(mail), thread);
  return actor != nullptr;
}

void routed_message::answer(caf::message what) const {
  if (mail->sender && mail->mid.is_request())
    mail->sender->enqueue(forwarder.ctrl(), mail->mid.response_id(),
                          std::move(what), thread);
}

caf::actor make_forwarder(caf::actor_system& system, forwarder_wiring wiring,
                          call_address to) {
  return make_forwarder(
    system, std::move(wiring),
    [to = std::move(to)](routed_message& x) { x.forward(to); });
}

caf::actor make_forwarder(caf::actor_system& system, forwarder_wiring wiring,
                          std::function<void(routed_message&)> address) {
  caf::actor_config config;
  return caf::make_actor<forwarder, caf::actor>(
    system.next_actor_id(), system.node(), &system, config, std::move(wiring),
    std::move(address));
}

} // namespace eventd::actors
