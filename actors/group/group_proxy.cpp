// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/group/group_proxy.hpp"

#include <caf/mailbox_element.hpp>
#include <caf/make_actor.hpp>
#include <caf/monitorable_actor.hpp>

#include "actors/group/group_batch.hpp"
#include "actors/object/metadata.hpp"

namespace eventd::actors {

namespace {

class group_proxy final : public caf::monitorable_actor {
public:
  group_proxy(caf::actor_config& config, forwarder_wiring wiring,
              group_check check, workload_access workloads)
    : caf::monitorable_actor(config), wiring_(std::move(wiring)),
      check_(std::move(check)), workloads_(std::move(workloads)) {}

  const char* name() const override { return "eventd.group_proxy"; }

  using caf::abstract_actor::enqueue;
  void enqueue(caf::mailbox_element_ptr what,
               caf::execution_unit* host) override {
    const auto& content = what->content();
    if (content.match_elements<atom::call, group_batch>())
      return pass_batch(std::move(what), host);
    call_address to;
    to.kind = call_target::group;
    if (content.match_elements<atom::deliver, delivery_request>()) {
      auto& x = what->content().get_mutable_as<delivery_request>(1);
      if (auto ok = take_address(x, to); !ok)
        return refuse(*what, ok.error(), host);
    } else if (content.match_elements<atom::call, group_request>()) {
      const auto& x = content.get_as<group_request>(1);
      to.name = x.group;
      to.repeatable = x.is_repeatable();
    } else if (content.size() == 3 && content.match_element<caf::atom_value>(0)
               && content.match_element<std::string>(1)) {
      to.kind = call_target::workload;
      to.name = content.get_as<std::string>(1);
      to.repeatable = !content.match_element<proxied_request>(2)
                      || content.get_as<proxied_request>(2).is_repeatable();
    } else {
      return; // A system message.
    }
    pass_on(std::move(to), std::move(what), host);
  }

private:
  void answer(const caf::mailbox_element& what, caf::message x,
              caf::execution_unit* host) {
    if (what.sender && what.mid.is_request())
      what.sender->enqueue(ctrl(), what.mid.response_id(), std::move(x), host);
  }

  /// A missing right looks like a server that is away, as it does for a
  /// channel.
  void refuse(const caf::mailbox_element& what, const failure& why,
              caf::execution_unit* host) {
    if (why != ec::forbidden)
      return answer(what, caf::make_message(to_caf(why)), host);
    delivery_outcome unsent;
    unsent.error = why.detail + "; so there is no answer";
    answer(what, caf::make_message(std::move(unsent)), host);
  }

  /// Moves the name out of `x.to`, and checks the sender's right to it.
  result<void> take_address(delivery_request& x, call_address& to) const {
    result<void> ok;
    if (auto* group = std::get_if<group_destination>(&x.to)) {
      if (check_ && group->is_foreign)
        ok = check_(x.namespace_name, x.target);
      to.name = std::move(group->name);
    } else if (auto* served = std::get_if<served_host>(&x.to)) {
      if (workloads_.check && served->namespace_name != x.namespace_name)
        ok = workloads_.check(x.namespace_name, *served);
      to.kind = call_target::workload;
      to.name = std::move(served->key);
    } else {
      ok = failure{ec::internal, "the delivery is for no group or workload"};
    }
    return ok;
  }

  /// Only a GROUP on this node takes a batch.
  void pass_batch(caf::mailbox_element_ptr what, caf::execution_unit* host) {
    const auto& batch = what->content().get_as<group_batch>(1);
    call_address to;
    to.kind = call_target::group;
    to.name = batch.entries.front().request->group;
    to.shard = shard_id{stable_hash(to.name) % wiring_.map->shards()};
    auto is_here = wiring_.map->owner(to.shard) == wiring_.map->self();
    if (auto group = is_here ? wiring_.locals->find(to) : nullptr)
      group->enqueue(std::move(what), host);
    else
      send_singly(batch, what->sender, *this);
  }

  void pass_on(call_address to, caf::mailbox_element_ptr what,
               caf::execution_unit* host) {
    auto is_group = to.kind == call_target::group;
    // The key of a workload has its kind before the namespace.
    auto name = to.name.substr(is_group ? 0 : to.name.find('/') + 1);
    to.shard = shard_id{stable_hash(name) % wiring_.map->shards()};
    to.node
      = workloads_.hosts && !is_group ? workloads_.hosts->node_of(to.name) : 0;
    if (to.node == 0)
      to.node = wiring_.map->owner(to.shard);
    auto is_here = to.node == wiring_.map->self();
    if (wiring_.map->is_behind()) {
      failure why{ec::not_leader, std::string{wiring_.map->why_unavailable()}};
      answer(*what, caf::make_message(to_caf(why)), host);
    } else if (to.node != 0 && !is_here) {
      auto message = caf::make_message(atom::call_v, std::move(to),
                                       what->move_content_to_message());
      wiring_.link->enqueue(what->sender, what->mid, std::move(message), host);
    } else if (auto group = is_here ? wiring_.locals->find(to) : nullptr) {
      group->enqueue(std::move(what), host);
    } else {
      failure why{ec::not_leader,
                  is_group
                    ? "the group " + name
                        + " has had no member yet, or is moving to another node"
                    : name + " does not run, or is moving to another node"};
      answer(*what, caf::make_message(to_caf(why)), host);
    }
  }

  const forwarder_wiring wiring_;
  const group_check check_;
  const workload_access workloads_;
};

} // namespace

group_proxy_actor make_group_proxy(caf::actor_system& system,
                                   forwarder_wiring wiring, group_check check,
                                   workload_access workloads) {
  caf::actor_config config;
  return caf::actor_cast<group_proxy_actor>(
    caf::make_actor<group_proxy, caf::strong_actor_ptr>(
      system.next_actor_id(), system.node(), &system, config, std::move(wiring),
      std::move(check), std::move(workloads)));
}

} // namespace eventd::actors
