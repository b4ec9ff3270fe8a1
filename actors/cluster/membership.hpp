// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <caf/actor.hpp>
#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <caf/typed_response_promise.hpp>

#include "actors/base/clock/actor_time.hpp"
#include "actors/base/protocol/cluster_view.hpp"
#include "actors/base/protocol/interfaces.hpp"
#include "actors/cluster/lead_balancer.hpp"
#include "actors/cluster/member_plan.hpp"
#include "actors/cluster/peer_outlet.hpp"
#include "actors/cluster/self_check.hpp"
#include "actors/cluster/shard_map.hpp"
#include "storage/rocks/disk_reserve.hpp"

namespace eventd::actors {

using membership_actor = cluster_actor::extend<
  // To itself: what is to be done about the servers of the shards.
  caf::reacts_to<atom::tick>,
  // The node will stop soon: tells the others at once.
  caf::reacts_to<atom::stop>,
  // From LINK: the id of another node, and the fields of its `node_report`.
  caf::reacts_to<atom::report, uint64_t, std::string>>;

struct membership_wiring {
  std::vector<shard_actor> shards; ///< The replicas of this node, by number.
  std::shared_ptr<shard_map> map;
  peer_outlet* peers = nullptr; ///< Outlives the actor.
  caf::actor link;
  std::string cluster_id;
  uint64_t server = 0; ///< This node's Raft server id.
  std::function<std::vector<node_view>()> nodes; ///< Any thread.
  /// These servers are to be dialed.
  std::function<void(const std::vector<storage::raft_server>&)> know;
  /// Whether this node is one of the cluster's; told when it changes, and a
  /// member at first.
  std::function<void(belonging)> place;
  /// Whether a node may be added at this address.
  std::function<result<void>(uint64_t node, const std::string& address)>
    may_dial;
  std::function<void(const std::string&)> note; ///< A line for the log.
  std::function<void(const std::string&)> warn;
  std::function<int64_t()> wall_ms; ///< The machine's own clock.
  std::shared_ptr<storage::disk_reserve> reserve;
  /// Why this node does not take events at the moment; empty: it does.
  std::function<std::string()> waits_for = {};
  int64_t election_ms = 400;
  std::function<node_usage()> usage = [] { return node_usage{}; };
};

/// Keeps the servers of all shards as they shall be. The node that leads shard
/// 0 coordinates: a change is made in shard 0 first, and what shard 0 has is
/// then made true of the others, one after the other, one server at a time. So
/// whoever leads shard 0 next goes on where the last one ended.
///
/// On every node, it also reports the node's fitness, and hands the shards that
/// the node leads to their `wanted_leader`.
class membership_state {
public:
  static constexpr const char* name = "eventd.membership";
  using pointer = membership_actor::stateful_pointer<membership_state>;

  membership_state() = default;

  void init(pointer self, membership_wiring wiring);

  caf::result<cluster_view> status();
  caf::result<cluster_view> change(const member_change& x);
  void tick();
  void announce_stop();
  void hear(uint64_t node, const std::string& report);

private:
  struct asked_change {
    member_change what;
    /// Of all who asked for it, the first one first.
    std::vector<caf::typed_response_promise<cluster_view>> promises;
    int64_t deadline_ms = 0;
    bool changed = false;   ///< Something had to be done.
    bool handed_on = false; ///< Others may have done it.
    /// For a removal: when this node first checked it, and last found it safe.
    std::optional<int64_t> checked_ms = {};
    int64_t safe_ms = 0;
    bool is_for_older_node = false; ///< That coordinator would not check it.

    void answer(const result<cluster_view>& done);
  };
  /// What is known of this node's place in one shard.
  struct standing {
    raft_term term; ///< The latest that was heard of.
    /// Since when its leaders say that this node is not in it; 0: they do not.
    int64_t out_since_ms = 0;
    bool is_out = false; ///< They have said so for a while.
  };

  void ask_coordinator(uint64_t owner, const member_change& x,
                       int64_t patience_ms,
                       std::function<void(result<cluster_view>)> then);
  void take_on(asked_change x);
  void refuse_if_too_old(const std::vector<node_view>& nodes);
  bool may_go_on(const std::vector<shard_status>& shards,
                 const cluster_fitness& fitness);
  void hand_on();
  void answer_when_done(asked_change x);
  /// Whom `look` asks. Our own replica stands in for a leader that is silent.
  enum class sources : uint8_t { own_replicas, leaders };
  /// Calls `then` with the status of each shard.
  void look(sources whom, std::function<void(std::vector<shard_status>)> then);
  bool is_settled(const std::vector<shard_status>& shards) const;
  bool has_wanted_voters(const shard_status& first) const;
  void act(std::vector<shard_status> shards);
  /// Sends a request to the replica of a shard on this or another node.
  template <class T, class... Ts>
  void ask(shard_id shard, uint64_t node, std::chrono::milliseconds patience,
           std::function<void(result<T>)> then, Ts... xs);
  void ask_replica(shard_id shard, uint64_t node,
                   std::function<void(result<shard_status>)> then);
  template <class... Ts>
  void call(shard_id shard, std::function<void(result<raft_index>)> then,
            Ts... xs);
  /// `changed` is of the answer to a change.
  cluster_view render(const std::vector<shard_status>& shards,
                      std::optional<bool> changed = {}) const;

  void learn(const shard_status& first);
  void look_for_removal(const std::vector<shard_status>& shards);
  void judge(shard_id shard, const shard_status& said);
  void set_place(belonging x);
  void answer_status();
  void check_fitness(const std::vector<shard_status>& shards);
  void send_report(const std::vector<node_view>& nodes);
  void compare_clocks(const std::vector<node_view>& nodes);
  void compare_timeout(uint64_t node, int64_t election_ms);
  void look_for_lost_majority(const std::vector<shard_status>& shards,
                              const cluster_fitness& fitness);
  void log_faults(const node_report& own);
  cluster_fitness possible_heirs(const std::vector<shard_status>& shards) const;
  void offer(shard_id shard, const leader_choice& heir);
  /// @returns whether a shard that this node leads should move
  bool balance(const std::vector<shard_status>& shards);
  void coordinate(const std::vector<shard_status>& shards);
  void carry_out(const shard_status& shard, const member_step& step);
  void pass_on();
  void finish(const std::vector<shard_status>& shards,
              const std::vector<node_view>& nodes);
  result<void> admit(const member_change& x) const;
  result<void> admit_address(const member_change& x) const;
  bool is_member(uint64_t node) const;
  /// It takes back the add that is asked for, which has not ended.
  bool cancels(const member_change& x) const;

  pointer self_ = nullptr;
  membership_wiring wiring_;
  std::optional<asked_change> asked_;
  std::vector<storage::raft_server> servers_; ///< Of shard 0, as last seen.
  std::vector<shard_status> shards_;          ///< As last seen.
  bool looking_ = false;
  /// `shard_map::changes` at the last look, if that found nothing to do.
  std::optional<uint64_t> idle_at_;
  bool changing_ = false;           ///< A step is on its way.
  std::vector<standing> standings_; ///< By shard.
  belonging place_ = belonging::member;
  int64_t asked_others_ms_ = 0;
  std::string delayed_step_; ///< The reason that was logged last.
  int lost_ticks_ = 0;       ///< In which a shard had no leader that is known.
  lead_balancer balancer_;
  /// These wait for the next look. Anybody may probe, so one runs at a time.
  std::vector<caf::typed_response_promise<cluster_view>> status_askers_;
  bool is_answering_status_ = false;
  self_check self_check_;
  std::optional<node_report> report_;       ///< This node's newest.
  std::set<uint64_t> informed_nodes_;       ///< They have been sent `report_`.
  std::map<uint64_t, int64_t> timeouts_ms_; ///< Of elections, by node.
  std::string lost_majority_;               ///< See `why_majority_is_lost`.
  int lost_majority_checks_ = 0;
  std::set<uint64_t> unreadable_nodes_; ///< The log has named them.
  bool is_stopping_ = false;
  int64_t ticks_ = 0;
  uint64_t logged_faults_ = 0; ///< A bit for each kind.
  int64_t log_faults_again_ms_ = 0;
};

/// Thread: scheduler. Blocking: never.
membership_actor::behavior_type membership(membership_state::pointer self,
                                           membership_wiring wiring);

} // namespace eventd::actors
