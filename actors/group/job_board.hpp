// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include "actors/group/job_names.hpp"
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
  job_label label = {};
  bool is_alone = false;   ///< Its member has no other event meanwhile.
  bool uses_share = false; ///< `group_member::share` applies.
  /// Unless it is the only one, a member runs at most so many jobs of this
  /// sender, or its keys could take the whole window. 0: no limit.
  uint64_t sender_max = 0;
  std::string sender = {};
};

/// Decides which member does which job, and when. A job that several members
/// may do goes to the one that has the least, and equals take turns. Pure.
class job_board {
public:
  /// Follows a change of the members, which `all` has already.
  /// @returns the jobs that cannot go on, which it has forgotten: those of
  ///   members that are gone, and after any change all events that wait
  std::vector<job_id> update(const roster& all, const roster_update& news);

  /// Whether any member takes such jobs.
  bool has_takers(job_kind kind) const {
    return lanes_[index(kind)].takers > 0;
  }

  /// Whether any member takes only some names. If not, jobs need no label.
  bool has_names() const { return named_ > 0; }
  /// Whether any member takes such jobs with this name.
  bool takes(job_kind kind, std::string_view name) const;

  /// Whether a member could work on more events than a Subscription sends.
  /// @param has_waiting some of its events wait here for other members
  bool wants_events(bool has_waiting, bool has_own_window) const;

  /// If at least `backlog` events wait for the member of this key while another
  /// member is short of work, or four times as many in any case, returns a
  /// number for the busy one. All numbers change when keys move.
  std::optional<uint64_t> busy_member(const job_wish& wish,
                                      uint64_t backlog) const;

  /// Takes how a member has ended an event. One that keeps failing gets only
  /// one at a time, and twice as many with each success. After each failure it
  /// gets no shared event until `end_pauses`, unless all members keep failing:
  /// it would always have the least, and so use up all attempts.
  /// @returns whether there is another member, which does not keep failing
  bool judge(const std::string& lease, bool has_failed);
  void end_pauses();

  /// @pre `id` is new; if the wish names a lease, that is a member's
  void add(job_id id, job_wish wish);

  /// Ends a job, whether it waits or runs. Does nothing if it is unknown.
  void remove(job_id id);

  /// A silent member gets shared jobs only if all others are silent, too, and
  /// a silent session gets no shared event. A session is silent at first.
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
    bool is_paused = false;
    bool runs_alone = false;
    uint32_t failures = 0;         ///< In a row.
    uint32_t allowed = UINT32_MAX; ///< Events at a time, after failures.
    std::array<uint32_t, 2> running{};
    std::map<std::string, uint64_t> by_sender; ///< Those with `sender_max`.
    std::array<uint64_t, 2> turn{};            ///< When it last got a job.
    std::array<queue, 2> waiting; ///< Jobs that only this member may do.

    uint32_t room_max(size_t kind) const {
      return kind == 0 ? member.credit : member.calls;
    }
    bool has_room(size_t kind) const;
    bool keeps_failing() const;
  };

  struct entry {
    job_wish wish;
    seat* where = nullptr; ///< Null: it waits for any member.
    bool is_running = false;
  };

  /// Whether it is silent or paused, its jobs, and its turn.
  using standing = std::tuple<bool, uint32_t, uint64_t>;

  /// Events and calls do not wait for each other.
  struct lane {
    std::map<std::string, queue> waiting; ///< By name.
    std::map<standing, seat*> open; ///< Those with room. The first is next.
    size_t takers = 0;
    uint64_t takers_hash = 0; ///< Tells one set of them from another.
    size_t silent_takers = 0;
    size_t failing_takers = 0;
    size_t running = 0;
  };

  static size_t index(job_kind x) { return x == job_kind::event ? 0 : 1; }
  void count(seat& x, size_t kind, int sign);
  template <class Change>
  void change(seat& x, Change apply);
  const seat* seat_for_key(const job_wish& wish) const;
  seat* seat_for(const job_wish& wish);
  bool may_run(const seat& x, const job_wish& wish) const;
  std::optional<job_id> next_for(const seat& x, size_t kind) const;
  bool start_one(seat& x, size_t kind);
  void deal(size_t kind);
  void deal_own(seat& x, size_t kind);
  void unqueue(job_id id, const entry& x);
  void forget(job_id id);

  std::unordered_map<std::string, seat> seats_; ///< By lease.
  seat* holder_ = nullptr;
  uint64_t revision_ = 0;
  uint64_t turns_ = 0;
  size_t named_ = 0;
  size_t alone_waiting_ = 0; ///< Among those that wait for any member.
  std::unordered_map<job_id, entry> jobs_;
  std::unordered_set<std::string> busy_; ///< Resources of running jobs.
  std::array<lane, 2> lanes_;
  std::vector<job_id> started_;
};

} // namespace eventd::actors
