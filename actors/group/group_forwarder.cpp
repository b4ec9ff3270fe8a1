// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/group/group_forwarder.hpp"

#include <caf/actor_cast.hpp>

#include "actors/base/object/metadata.hpp"
#include "actors/group/group_batch.hpp"

namespace eventd::actors {

namespace {

call_address group_address(const routed_message& message, std::string name) {
  shard_id home{stable_hash(name) % message.wiring.map->shards()};
  return {.kind = call_target::group, .shard = home, .name = std::move(name)};
}

/// Reads from a message which GROUP or WORKLOAD it is for.
struct group_addresser {
  group_check check;
  workload_access workloads;

  void operator()(routed_message& message) const {
    auto& content = message.mail->content();
    if (content.match_elements<atom::call, group_batch>()) {
      // Only a GROUP on this node takes a batch.
      const auto& batch = content.get_as<group_batch>(1);
      const auto& name = batch.entries.front().request->group;
      if (!message.forward_here(group_address(message, name)))
        send_singly(batch, message.mail->sender, message.forwarder);
    } else if (content.match_elements<atom::deliver, delivery_request>()) {
      deliver(message, content.get_mutable_as<delivery_request>(1));
    } else if (content.match_elements<atom::call, group_request>()) {
      const auto& request = content.get_as<group_request>(1);
      auto to = group_address(message, request.group);
      to.repeatable = request.is_repeatable();
      message.forward(std::move(to));
    } else if (content.size() == 3 && content.match_element<std::string>(1)) {
      auto to = workload_address(message, content.get_as<std::string>(1));
      to.repeatable = !content.match_element<proxied_request>(2)
                      || content.get_as<proxied_request>(2).is_repeatable();
      message.forward(std::move(to));
    }
  }

  call_address workload_address(const routed_message& message,
                                std::string key) const {
    // The key has the kind before the namespace.
    auto home = group_address(message, key.substr(key.find('/') + 1)).shard;
    return {.node = workloads.hosts ? workloads.hosts->node_of(key) : 0,
            .kind = call_target::workload,
            .shard = home,
            .name = std::move(key)};
  }

  result<void> check_right(const delivery_request& request) const {
    if (const auto* group = std::get_if<group_destination>(&request.to))
      return check && group->is_foreign
               ? check(request.namespace_name, request.target)
               : result<void>{};
    if (const auto* served = std::get_if<served_host>(&request.to))
      return workloads.check && served->namespace_name != request.namespace_name
               ? workloads.check(request.namespace_name, *served)
               : result<void>{};
    return failure{ec::internal, "the delivery is for no group or workload"};
  }

  void deliver(routed_message& message, delivery_request& request) const {
    auto allowed = check_right(request);
    if (!allowed && allowed.error() == ec::forbidden) {
      // A missing right looks like a server that is away, as for a channel.
      delivery_outcome unsent;
      unsent.error = allowed.error().detail + "; so there is no answer";
      message.answer(caf::make_message(std::move(unsent)));
    } else if (!allowed) {
      message.answer(caf::make_message(to_caf(allowed.error())));
    } else if (auto* group = std::get_if<group_destination>(&request.to)) {
      message.forward(group_address(message, std::move(group->name)));
    } else {
      auto& key = std::get<served_host>(request.to).key;
      message.forward(workload_address(message, std::move(key)));
    }
  }
};

} // namespace

group_forwarder_actor make_group_forwarder(caf::actor_system& system,
                                           forwarder_wiring wiring,
                                           group_check check,
                                           workload_access workloads) {
  return caf::actor_cast<group_forwarder_actor>(
    make_forwarder(system, std::move(wiring),
                   group_addresser{std::move(check), std::move(workloads)}));
}

} // namespace eventd::actors
