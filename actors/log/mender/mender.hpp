// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <tuple>
#include <vector>

#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <caf/typed_response_promise.hpp>

#include "actors/base/clock/actor_time.hpp"
#include "actors/base/protocol/interfaces.hpp"
#include "actors/base/stats/stats.hpp"
#include "actors/log/mender/line_budget.hpp"
#include "actors/log/mender/schedule_repair.hpp"
#include "storage/model/limits.hpp"
#include "storage/rocks/database.hpp"

namespace eventd::actors {

/// Mends one damaged place at a time for each that is asked for: the REPLICA
/// says in which term the entry was written, the other nodes are asked in turn
/// until one has it whole, the LOG WRITER writes it, synced. Who asks for what
/// is being mended already waits with the others.
///
/// It also repairs waiting events, and tells the shard map which shards have
/// damage that is left.
class mender_state {
public:
  static constexpr const char* name = "eventd.mender";
  using pointer = mender_actor::stateful_pointer<mender_state>;

  mender_state() = default;

  void init(pointer self, mender_wiring wiring);
  caf::result<uint64_t> mend(const damaged_place& place);
  /// What rests goes on.
  void tick();
  void check();
  void check_state(shard_id shard);
  schedule_repair& waiting_events() { return *waiting_events_; }

private:
  using key = std::tuple<shard_id, raft_index, channel_id, log_offset>;

  /// How the other nodes have refused in one round.
  struct refusals {
    size_t all = 0;
    size_t reclaimed = 0;    ///< These no longer have the entry or row.
    size_t behind = 0;       ///< These have not applied it yet.
    bool may_change = false; ///< Another round may end otherwise.

    bool is_gone() const { return reclaimed > 0 && reclaimed == all; }

    /// A node that is behind does not count, because it may be waiting for a
    /// snapshot transfer that this very entry blocks.
    bool is_reclaimed() const {
      return reclaimed > 0 && reclaimed + behind == all;
    }
  };

  struct work {
    damaged_place place;
    raft_term term;              ///< 0: not known.
    int64_t deadline_ms = 0;     ///< Nobody is asked after it.
    std::vector<uint64_t> nodes; ///< Not asked yet in this round.
    refusals round;
    bool resting = false; ///< Until the next round.
    std::string why;      ///< Of the last refusal.
    std::vector<caf::typed_response_promise<uint64_t>> promises;
  };

  struct unrepaired {
    damaged_place place;
    shard_id shard;
    int64_t retry_ms = 0;
  };

  void start(const damaged_place& place);
  void remember(const damaged_place& place);
  void tell_map();
  static key key_of(const damaged_place& x);
  std::string label_of(channel_id id) const;
  std::string text_of(const damaged_place& x) const;
  void ask_term(const key& k);
  void begin_round(const key& k);
  void ask_next(const key& k);
  void take(const key& k, uint64_t node, log_chunk& part);
  void refused(const key& k, uint64_t node, const failure& why);
  void write(const key& k, uint64_t node,
             std::vector<storage::row_change> rows);
  void remove_reclaimed(const key& k);
  void end(const key& k, const result<uint64_t>& answer,
           const std::string& line);
  void arm_timer();
  void say(const std::string& line);
  void say_left_out();

  pointer self_ = nullptr;
  mender_wiring wiring_;
  std::map<key, work> works_; ///< Bounded by `limits::mends_inflight_max`.
  std::map<key, unrepaired> unrepaired_; ///< Includes those of `works_`.
  /// When to look again at each shard that has damage in `state`.
  std::map<shard_id, int64_t> damaged_states_;
  std::unique_ptr<schedule_repair> waiting_events_;
  line_budget lines_{limits::damage_lines_a_minute, 60'000};
  bool timer_ = false;
};

/// Blocking: spawn it detached; tests may spawn it on their scheduler.
mender_actor::behavior_type mender(mender_state::pointer self,
                                   mender_wiring wiring);

} // namespace eventd::actors
