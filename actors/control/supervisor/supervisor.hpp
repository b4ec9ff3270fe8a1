// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <caf/typed_response_promise.hpp>

#include "actors/base/clock/actor_time.hpp"
#include "actors/base/host/engine_driver.hpp"
#include "actors/base/protocol/delivery_router.hpp"
#include "actors/base/protocol/groups.hpp"
#include "actors/base/protocol/node_interfaces.hpp"
#include "actors/base/stats/stats.hpp"
#include "actors/cluster/local_actors.hpp"
#include "actors/cluster/member_versions.hpp"
#include "actors/cluster/shard_map.hpp"
#include "actors/control/supervisor/report_table.hpp"
#include "actors/control/supervisor/supervision.hpp"
#include "actors/subscription/sender_team.hpp"
#include "storage/index/node_index.hpp"
#include "storage/log/tail_cache.hpp"
#include "storage/rocks/disk_reserve.hpp"

namespace eventd::actors {

/// Actors whose death the node does not survive.
struct vital_actor {
  std::string name;
  caf::actor_addr address;
};

struct supervisor_wiring {
  std::vector<shard_actor> shards;   ///< By number.
  std::vector<reader_actor> readers; ///< Given out in turn; at least one.
  directory_actor directory;
  delivery_router router;
  group_actor groups;
  std::shared_ptr<storage::tail_cache> tail;
  std::shared_ptr<node_stats> stats;
  std::function<int64_t()> wall_ms;
  std::shared_ptr<storage::disk_reserve> reserve; ///< Null: never low.
  std::vector<vital_actor> vital;
  /// Called at once when a vital actor dies; stops the node. Any thread.
  std::function<void(const std::string& name, const failure& why)> fatal;
  std::shared_ptr<const shard_map> map; ///< Null: all shards are led here.
  std::shared_ptr<local_actors> locals; ///< Null: no other node calls.
  /// One line about a restart, or a subscriber's replies. Any thread.
  std::function<void(const std::string& line)> warn;
  std::shared_ptr<engine> engines; ///< Needed only for logs in engines.
  /// As `subscription_wiring::compute`.
  std::function<bool(size_t, size_t, std::function<void()>)> compute;
  storage::index_ptr index; ///< That of the readers; may be null.
  member_versions members;
  bool pauses_deliveries = false;
};

/// The parent of all CHANNELs and SUBSCRIPTIONs, which keeps their reports.
class supervisor_state {
public:
  static constexpr const char* name = "eventd.supervisor";
  using pointer = supervisor_node_actor::stateful_pointer<supervisor_state>;

  supervisor_state() = default;

  void init(pointer self, supervisor_wiring wiring);

  caf::result<channel_actor> open(const channel_info& info,
                                  const channel_settings& settings);
  void release(shard_id shard);
  caf::result<caf::unit_t> rest(shard_id shard);
  void shut(channel_id id);
  caf::result<subscription_actor> follow(const subscription_spec& spec);
  void pause(const std::string& uid);
  caf::result<caf::unit_t> unfollow(const std::string& uid);
  caf::result<subscription_actor> lookup(const std::string& name) const;
  void report(subscription_status x);
  void report(channel_status x);
  void report(channel_id id, schedule_report x);
  caf::result<bool> await(const std::string& uid);
  const report_table<subscription_status>& subscriptions() const {
    return subscription_reports_;
  }
  const report_table<channel_status>& channels() const {
    return channel_reports_;
  }
  caf::result<caf::unit_t> stop();

private:
  struct channel_child {
    channel_info info;
    channel_settings settings;
    channel_actor actor;
    std::set<std::string> subscriptions; ///< Their uids.
    caf::actor
      bridge; ///< Fills it from a topic without offsets, if it has one.
    caf::actor schedule; ///< Only beside the first partition of an engine.
  };
  struct subscription_child {
    subscription_spec spec;
    channel_id channel;
    subscription_actor actor;
    caf::typed_response_promise<bool> awaited; ///< Until it is ready.
  };

  /// A subscription that was told to end for good.
  struct leaving_child {
    std::string uid;
    channel_id channel;
    shard_actor shard;
    caf::typed_response_promise<caf::unit_t> promise;
  };

  static std::string report_key(const channel_info& x);
  static std::string report_key(const subscription_spec& x);

  bool leads(shard_id shard) const {
    return !wiring_.map || wiring_.map->is_own(shard);
  }
  /// Calls `then` once these make no more attempts and have a durable place.
  void let_rest(const std::function<bool(const subscription_child&)>& is_meant,
                std::function<void()> then);
  void end_children();
  void leave(const channel_child& x);
  void leave(subscription_child& x);
  spawned_child spawn(channel_child& x);
  caf::actor spawn_log(const channel_child& x);
  void start_bridge(channel_child& x);
  void start_schedule(channel_child& x);
  spawned_child spawn(subscription_child& x);
  void down(const caf::down_msg& message);
  void ended(channel_child& x, const std::optional<caf::error>& why);
  void ended(subscription_child& x);
  void forget_cursor(leaving_child x);
  channel_child* channel_named(const std::string& name);

  pointer self_ = nullptr;
  supervisor_wiring wiring_;
  std::map<channel_id, channel_child> channels_;
  std::unordered_map<std::string, channel_id> by_name_;     ///< "ns/name".
  std::map<std::string, subscription_child> subscriptions_; ///< By uid.
  std::shared_ptr<sender_teams> teams_ = std::make_shared<sender_teams>();
  supervision_wiring supervising_;
  supervision<channel_id> channel_actors_{
    supervising_, [this](channel_id id) { return spawn(channels_.at(id)); },
    [this](channel_id id, const auto& why) { ended(channels_.at(id), why); }};
  supervision<std::string> subscription_actors_{
    supervising_,
    [this](const auto& uid) { return spawn(subscriptions_.at(uid)); },
    [this](const auto& uid, const auto&) { ended(subscriptions_.at(uid)); }};
  report_table<channel_status> channel_reports_;
  report_table<subscription_status> subscription_reports_;
  /// Not down yet. At most as many as there were subscriptions.
  std::map<caf::actor_addr, leaving_child> leaving_;
  size_t next_reader_ = 0;
  uint64_t next_seed_ = 1;
  bool stopping_ = false;
  std::set<caf::actor_addr> ending_; ///< Told to end, not down yet.
  caf::typed_response_promise<caf::unit_t> stopped_;
};

/// Never blocks.
supervisor_node_actor::behavior_type supervisor(supervisor_state::pointer self,
                                                supervisor_wiring wiring);

} // namespace eventd::actors
