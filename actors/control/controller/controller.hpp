// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <caf/typed_response_promise.hpp>

#include "actors/control/controller/quotas.hpp"
#include "actors/control/controller/reconciler.hpp"
#include "actors/control/controller/type_discovery.hpp"
#include "actors/control/runner/core.hpp"
#include "actors/control/runner/group_runner.hpp"
#include "actors/control/runner/log_runner.hpp"
#include "actors/control/runner/policy_runner.hpp"
#include "actors/control/runner/queue_runner.hpp"
#include "actors/control/runner/source_runner.hpp"
#include "actors/control/runner/subscription_runner.hpp"
#include "actors/control/runner/workload_runner.hpp"

namespace eventd::limits {

/// The most watches that may wait for a change. More get `ec::overloaded`.
inline constexpr size_t object_watches_max = 20'000;

} // namespace eventd::limits

namespace eventd::actors {

class controller_state;
using controller_self
  = controller_node_actor::stateful_pointer<controller_state>;

/// Knows all objects on a node: see `controller_actor`.
class controller_state {
public:
  static constexpr const char* name = "eventd.controller";

  controller_state() = default;

  void init(controller_self self, controller_wiring wiring);

  // -- from the replicas
  void lead(shard_id shard, uint64_t node);
  void changed(const std::string& key, const shared_bytes& document,
               raft_index index);
  void reload();
  caf::result<caf::unit_t> rest(shard_id shard);

  // -- about objects
  caf::result<object_response> change(object_request request);
  caf::result<object_response> change_for_other(object_request request);
  caf::result<object_list> find(const object_query& what);
  caf::result<object_changes> watch(object_query what, uint64_t after,
                                    uint64_t wait_ms);

  // -- from nodes of the first protocol
  caf::result<resource_response> old_call(const resource_request& request);
  caf::result<resource_response> pause(const std::string& namespace_name,
                                       const std::string& name, bool paused);

  // -- for the leader of shard 0: controller_effect.cpp
  caf::result<raft_index> await_runners(raft_index version,
                                        const std::string& uid);
  caf::result<raft_index> await_rights(raft_index version);

  // -- for sources and workloads
  caf::result<bool> retire(const std::string& uid);
  caf::result<bool> stop();

  // -- for the whole cluster
  caf::result<subscription_actor> lookup(const std::string& name);
  caf::result<raft_index> confirm();
  void tick();

  controller_core core;

  // The list of runners. CONTROLLER calls them in this order.
  // A host must lead to its workload before a subscription sends to it.
  workload_runner workloads{core};
  log_runner logs{core};
  subscription_runner subscriptions{core};
  source_runner sources{core};
  group_runner groups{core};
  queue_runner queues{core, logs};
  policy_runner policies{core, queues};

private:
  struct waiting_watch {
    object_query what;
    uint64_t after = 0;
    int64_t end_ms = 0;
    caf::typed_response_promise<object_changes> promise;
  };

  struct led_shard {
    uint64_t turn = 0;  ///< Differs each time that this node is elected.
    uint64_t lacks = 0; ///< The version of the objects that it waits for.
  };

  void begin_leading(shard_id shard);
  void take_over(shard_id shard, uint64_t lacks);
  void catch_up(shard_id shard);
  bool still_leads(shard_id shard, uint64_t turn) const;
  void begin_reconciling();
  void end_reconciling();
  void set_stage(shard_id shard, lead_stage stage);
  void settle(shard_id shard, uint64_t node);
  void apply(const table_row& before, const stored_object& x);
  result<object_changes> changes_after(const object_query& what,
                                       uint64_t version);
  void wake(const stored_object* x);
  void wake_all();
  void note_rights(uint64_t version, bool waits);
  void give_up_on_rights();
  void confirmed(const done_handler& then);
  void with_statistics(const object_query& what,
                       const statistics_handler& then);

  type_discovery types_{core};
  quota_follower quotas_{core};
  std::optional<reconciler> reconciler_; ///< While this node leads shard 0.
  std::vector<waiting_watch> watches_;
  std::map<shard_id, led_shard> led_;
  uint64_t turns_ = 0;
  /// The version of the objects that the node checks its callers with. Empty if
  /// it checks none, or if all changes so far are in effect.
  std::optional<uint64_t> rights_version_;
  struct rights_asker {
    raft_index version;
    int64_t end_ms = 0;
    caf::typed_response_promise<raft_index> promise;
  };
  std::vector<rights_asker> rights_askers_;
  uint64_t ticks_ = 0;
};

/// Thread: scheduler. Blocking: never.
controller_node_actor::behavior_type controller(controller_self self,
                                                controller_wiring wiring);

} // namespace eventd::actors
