// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <caf/typed_response_promise.hpp>

#include "actors/controller/core.hpp"
#include "actors/controller/group_runner.hpp"
#include "actors/controller/local_runner.hpp"
#include "actors/controller/object_keeper.hpp"
#include "actors/controller/source_runner.hpp"
#include "actors/controller/type_spotter.hpp"
#include "actors/supervisor/report_table.hpp"

namespace eventd::limits {

/// Watches that wait for a change. Past it: `ec::overloaded`.
inline constexpr size_t object_watches_max = 20'000;

} // namespace eventd::limits

namespace eventd::actors {

class controller_state;
using controller_self
  = controller_node_actor::stateful_pointer<controller_state>;

/// The one who knows all objects on a node: see `controller_actor`.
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

  // -- as STORE
  caf::result<object_response> change(object_request request);
  caf::result<std::string> change_for_other(const std::string& request);
  caf::result<object_list> find(const object_query& what);
  caf::result<object_changes> watch(object_query what, uint64_t after,
                                    uint64_t wait_ms);

  // -- from nodes of the first protocol
  caf::result<resource_response> old_call(const resource_request& request);
  caf::result<resource_response> pause(const std::string& namespace_name,
                                       const std::string& name, bool paused);

  // -- about sources: controller_sources.cpp
  caf::result<std::vector<std::string>> sources(bool of_all_nodes);
  caf::result<std::string> hook(const std::string& key,
                                const std::string& request);
  /// With an empty uid, it stops all sources because the node stops.
  caf::result<bool> end_source(const std::string& uid);
  caf::result<caf::unit_t> rest(shard_id shard);
  void source_told(const std::string& uid, std::string report) {
    sources_->take(uid, std::move(report));
  }

  const report_table<std::string>& source_reports() const {
    return source_reports_;
  }

  // -- for the leader of shard 0: controller_effect.cpp
  caf::result<raft_index> await_runners(raft_index version,
                                        const std::string& uid);
  caf::result<raft_index> await_rights(raft_index version);

  // -- for the whole cluster
  caf::result<subscription_actor> lookup(const std::string& name);
  caf::result<std::vector<subscription_status>> subscriptions();
  caf::result<std::vector<channel_status>> channels();
  caf::result<raft_index> confirm();
  void tick();

  controller_core& core() { return core_; }

private:
  struct waiting_watch {
    object_query what;
    uint64_t after = 0;
    int64_t end_ms = 0;
    caf::typed_response_promise<object_changes> promise;
  };

  struct led_shard {
    uint64_t turn = 0;  ///< Tells this time of leading from earlier ones.
    uint64_t lacks = 0; ///< The version of the objects that it waits for.
  };

  void begin_leading(shard_id shard);
  void take_over(shard_id shard, uint64_t lacks);
  void catch_up(shard_id shard);
  bool still_leads(shard_id shard, uint64_t turn) const;
  void begin_keeping();
  void settle(shard_id shard, uint64_t node);
  void apply(const table_row& before, const stored_object& x);
  void wake(const stored_object* x);
  void wake_all();
  void note_rights(uint64_t version, bool waits);
  void give_up_on_rights();
  void confirmed(std::function<void(result<void>)> then);
  void
  with_figures(const object_query& what,
               std::function<void(std::shared_ptr<const object_figures>)> then);
  template <class T, class Atom>
  void gather(Atom what, const std::string& prefix,
              std::function<void(std::vector<T>)> then);

  controller_core core_;
  std::optional<local_runner> runner_;
  std::optional<source_runner> sources_;
  group_runner groups_{core_};
  type_spotter types_{core_};
  std::shared_ptr<object_keeper> keeper_; ///< Null: shard 0 is led elsewhere.
  std::vector<waiting_watch> watches_;
  report_table<std::string> source_reports_;
  std::map<shard_id, led_shard> led_;
  uint64_t turns_ = 0;
  /// The version of the objects by which callers are checked. None: they are
  /// not checked, or all changes so far are in effect.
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
