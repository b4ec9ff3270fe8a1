// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <caf/actor_cast.hpp>
#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/cluster/forwarder.hpp"
#include "actors/cluster/member_versions.hpp"
#include "actors/kind/messaging/subscription.hpp"
#include "actors/protocol/groups.hpp"
#include "actors/protocol/interfaces.hpp"
#include "actors/source/outside_actor.hpp"
#include "actors/source/plan.hpp"
#include "actors/store/object_table.hpp"

/// What the parts of CONTROLLER share.
namespace eventd::actors {

/// The version of the protocol between nodes that has the messages of
/// `controller_node_actor` and `supervisor_node_actor`.
inline constexpr uint32_t effects_protocol = 4;

/// CONTROLLER with the messages that only CONTROLLERs send.
using controller_node_actor = controller_actor::extend<
  // The newest reports of this node's SOURCEs whose keys begin like this.
  caf::replies_to<atom::sources, std::string>::with<std::vector<std::string>>,
  // The number of the newest report, and the reports after the given number.
  caf::replies_to<atom::sources, uint64_t>::with<uint64_t,
                                                 std::vector<std::string>>,
  // Answers once all that runs here knows the objects up to this version, and
  // the subscription with this uid, if there is one, has its place.
  // Fails: not_leader, timeout.
  caf::replies_to<atom::await, raft_index, std::string>::with<raft_index>,
  // Answers once this node checks its callers by the objects up to this
  // version. Fails: not_leader, timeout.
  caf::replies_to<atom::await, raft_index>::with<raft_index>,
  // Whether this node is connected to that one.
  caf::replies_to<atom::probe, uint64_t>::with<bool>>;

/// Each shard but the first keeps under this name, among its cursors, the
/// version of the objects that its leader has to know. So a change that was
/// answered also holds when a node takes over that has not heard of it yet.
inline constexpr const char* objects_cursor = "objects";

/// What SOURCEs and GROUPs use of this node.
struct source_outlets {
  dispatcher_actor dispatcher;
  outside_actor outside;
  /// "http://127.0.0.1:8080", as programs on this machine reach eventd.
  std::string own_url;
  std::string public_url;                     ///< `--public-url`; may be empty.
  kube_access cluster;                        ///< Of the configuration.
  std::shared_ptr<const local_tokens> tokens; ///< Null: none are needed.
};

struct controller_wiring {
  std::vector<shard_actor> shards; ///< The replicas of this node, by number.
  supervisor_self_actor supervisor;
  directory_actor directory;
  group_actor groups; ///< The SWITCHBOARD.
  std::shared_ptr<shard_map> map;
  forwarder_wiring forwarding;
  member_versions members;
  service_map services; ///< `--service`
  source_outlets outlets;
  std::function<int64_t()> wall_ms;             ///< Unit: ms since 1970.
  std::function<std::string()> new_uid;         ///< A random UUID.
  std::function<void(const std::string&)> note; ///< A line for the log.
  std::function<void()> every_second;           ///< May be empty.
};

struct controller_core {
  controller_node_actor::pointer self = nullptr;
  controller_wiring wiring;
  object_table table;
  /// By shard: whoever leads it now, here or on another node.
  std::vector<supervisor_actor> supervisors;
  std::vector<replica_actor> replicas;

  int64_t now() const { return wiring.wall_ms(); }
  void note(const std::string& line) const {
    if (wiring.note)
      wiring.note(line);
  }
  /// Where the objects of the table are that others refer to.
  target_finder finder() const;
  /// Whether there is any source. Without one, no node is asked about them.
  bool has_sources() const;

  /// Whether the link to a node carries the messages of this version.
  bool speaks(uint64_t node, uint32_t version) const {
    auto own = wiring.map->self();
    return node == own
           || (wiring.members.version_of(node) >= version
               && wiring.members.version_of(own) >= version);
  }
  /// This node, and those that lead a shard.
  std::set<uint64_t> leaders() const;
  /// This node, and the connected members that can run sources.
  std::set<uint64_t> reachable() const;

  /// Asks the SUPERVISOR or the CONTROLLER of a node. `patience` counts only
  /// for other nodes, because the actors of this one always answer.
  template <class Then, class Fail, class... Ts>
  void ask(uint64_t node, call_target whom, std::chrono::milliseconds patience,
           Then then, Fail fail, Ts... xs) const {
    if (node == wiring.map->self()) {
      auto here = whom == call_target::supervisor
                    ? caf::actor_cast<caf::actor>(wiring.supervisor)
                    : caf::actor_cast<caf::actor>(controller_actor{self});
      self->request(here, caf::infinite, std::move(xs)...)
        .then(std::move(then), std::move(fail));
      return;
    }
    call_address to;
    to.node = node;
    to.kind = whom;
    to.repeatable = true;
    self
      ->request(wiring.forwarding.link, patience, atom::call_v, to,
                caf::make_message(std::move(xs)...))
      .then(std::move(then), std::move(fail));
  }
};

/// What a Subscription is to do now, and what is known of its references.
/// @param document of an object with the role `subscription`
/// @errors why it cannot be read: it was valid when it was stored
result<resolved_subscription> resolve(const controller_core& core,
                                      const resource_kind& kind,
                                      const json::object& document);

} // namespace eventd::actors
