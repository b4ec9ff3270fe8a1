// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/group/group_proxy.hpp"

#include <caf/mailbox_element.hpp>
#include <caf/make_actor.hpp>
#include <caf/monitorable_actor.hpp>

#include "actors/group/group_batch.hpp"
#include "actors/object/metadata.hpp"
#include "actors/protocol/group_target.hpp"

namespace eventd::actors {

namespace {

class group_proxy final : public caf::monitorable_actor {
public:
  group_proxy(caf::actor_config& config, forwarder_wiring wiring,
              dispatcher_actor others, group_check check,
              workload_access workloads)
    : caf::monitorable_actor(config), wiring_(std::move(wiring)),
      others_(caf::actor_cast<caf::actor>(others)), check_(std::move(check)),
      workloads_(std::move(workloads)) {}

  const char* name() const override { return "eventd.group_proxy"; }

  using caf::abstract_actor::enqueue;
  void enqueue(caf::mailbox_element_ptr what,
               caf::execution_unit* host) override {
    const auto& content = what->content();
    call_address to;
    to.kind = call_target::group;
    if (content.match_elements<atom::deliver, delivery_request>()) {
      const auto& x = content.get_as<delivery_request>(1);
      auto target = group_target_of(x.target);
      if (!target)
        return deliver_to_url(std::move(what), host);
      if (check_ && !target->is_in(x.namespace_name))
        if (auto ok = check_(x.namespace_name, x.target); !ok)
          return refuse(*what, ok.error(), host);
      to.name = target->group;
    } else if (content.match_elements<atom::call, group_batch>()) {
      return pass_batch(std::move(what), host);
    } else if (content.match_elements<atom::call, group_request>()) {
      const auto& x = content.get_as<group_request>(1);
      to.name = x.group;
      to.repeatable = x.is_repeatable();
    } else if (content
                 .match_elements<caf::atom_value, std::string, std::string>()) {
      to.kind = call_target::workload;
      to.name = content.get_as<std::string>(1);
      to.repeatable = content.get_as<caf::atom_value>(0) != atom::hook::value;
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

  void deliver_to_url(caf::mailbox_element_ptr what,
                      caf::execution_unit* host) {
    const auto& x = what->content().get_as<delivery_request>(1);
    auto found = workloads_.hosts ? workloads_.hosts->find_target(x.target)
                                  : std::nullopt;
    auto is_foreign = found && found->namespace_name != x.namespace_name;
    if (!found || (is_foreign && found->is_job))
      return others_->enqueue(std::move(what), host);
    if (is_foreign && workloads_.check)
      if (auto ok = workloads_.check(x.namespace_name, *found); !ok)
        return refuse(*what, ok.error(), host);
    pack_secrets(what->content().get_mutable_as<delivery_request>(1));
    call_address to;
    to.kind = call_target::workload;
    to.name = std::move(found->key);
    pass_on(std::move(to), std::move(what), host);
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
  const caf::actor others_;
  const group_check check_;
  const workload_access workloads_;
};

} // namespace

group_actor make_group_proxy(caf::actor_system& system, forwarder_wiring wiring,
                             dispatcher_actor others, group_check check,
                             workload_access workloads) {
  caf::actor_config config;
  return caf::actor_cast<group_actor>(
    caf::make_actor<group_proxy, caf::strong_actor_ptr>(
      system.next_actor_id(), system.node(), &system, config, std::move(wiring),
      std::move(others), std::move(check), std::move(workloads)));
}

} // namespace eventd::actors
