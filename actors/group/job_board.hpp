// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "actors/group/roster.hpp"
#include "actors/group/target.hpp"

namespace eventd::actors {

using job_id = uint64_t;

/// Who may do a job.
struct job_wish {
  job_kind kind = job_kind::event;
  group_mode mode = group_mode::shared;
  uint64_t key = 0;       ///< For `by_key`.
  std::string lease = {}; ///< Of the one member that is called; or empty.
  /// Of the jobs that wait, the one with the lowest rank goes first.
  uint64_t rank = 0;
};

/// Decides which member does which job, and when. Pure.
class job_board {
public:
  /// Takes the members as they are now.
  /// @returns the jobs that cannot go on, which it has forgotten: those of
  ///   members that are gone, and after any change all events that wait
  std::vector<job_id> set_members(const roster& all);

  /// Whether any member takes such jobs.
  bool has_takers(job_kind kind) const {
    return lanes_[index(kind)].takers > 0;
  }

  /// @pre `id` is new; if the wish names a lease, that is a member's
  void add(job_id id, job_wish wish);

  /// Ends a job, whether it waits or runs. Does nothing if it is unknown.
  void remove(job_id id);

  /// A silent member gets shared jobs only if all others are silent, too. A
  /// session is silent at first.
  void set_silent(const std::string& lease, bool is_silent);

  /// The jobs that have found a member since the last call, in their order.
  std::vector<job_id> take_started() { return std::exchange(started_, {}); }

  /// Who does it. @pre it has started
  const group_member& member_of(job_id id) const;

private:
  using queue = std::set<std::pair<uint64_t, job_id>>;

  struct seat {
    group_member member;
    uint64_t hash = 0; ///< Of its id.
    bool is_silent = false;
    std::array<uint32_t, 2> running{};
    std::array<queue, 2> waiting; ///< Jobs that only this member may do.

    uint32_t room_max(size_t kind) const {
      return kind == 0 ? member.credit : member.calls;
    }
  };

  struct entry {
    job_wish wish;
    seat* where = nullptr; ///< Null: it waits for any member.
    bool is_running = false;
  };

  /// Events and calls do not wait for each other.
  struct lane {
    queue waiting;
    size_t turn = 0; ///< In `order_`.
    size_t takers = 0;
    size_t silent_takers = 0;
  };

  static size_t index(job_kind x) { return x == job_kind::event ? 0 : 1; }
  seat* seat_for(const job_wish& wish);
  bool start_one(seat& x, size_t kind);
  void deal(size_t kind);
  void recount();
  void forget(job_id id);

  std::unordered_map<std::string, seat> seats_; ///< By lease.
  std::vector<seat*> order_;
  seat* holder_ = nullptr;
  uint64_t revision_ = 0;
  std::unordered_map<job_id, entry> jobs_;
  std::array<lane, 2> lanes_;
  std::vector<job_id> started_;
};

} // namespace eventd::actors
