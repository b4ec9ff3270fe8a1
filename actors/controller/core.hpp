// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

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
  controller_actor::pointer self = nullptr;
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
};

/// What a Subscription is to do now, and what is known of its references.
/// @param document of an object with the role `subscription`
/// @errors why it cannot be read: it was valid when it was stored
result<resolved_subscription> resolve(const controller_core& core,
                                      const resource_kind& kind,
                                      const json::object& document);

} // namespace eventd::actors
