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

#include "actors/base/protocol/group_target.hpp"
#include "actors/group/job_names.hpp"
#include "actors/group/roster.hpp"

namespace eventd::actors {

using job_id = uint64_t;

/// Says which members may do a job.
struct job_demand {
  job_kind kind = job_kind::event;
  group_mode mode = group_mode::shared;
  uint64_t key = 0;       ///< For `by_key`.
  std::string lease = {}; ///< If set, only this member may do it.
  /// Of the jobs that wait, the one with the lowest rank goes first.
  uint64_t rank = 0;
  job_label label = {};
  bool is_alone = false; ///< Its member has no other event meanwhile.
  /// It has failed before, and may hang again. Such events get half of a
  /// member, and do not count towards what a failing one is allowed.
  bool is_retry = false;
  bool uses_share = false; ///< `group_member::share` applies.
  /// If there are several members, each runs at most this many jobs of the
  /// sender. Otherwise one member's keys could fill the whole window. 0 means
  /// no limit.
  uint64_t sender_max = 0;
  std::string sender = {};
  size_t bytes = 0; ///< What it adds to the answer to a poll.
  /// The lease of a member that still works on this job from before a restart.
  /// It gets the job at once, even if it has no room.
  std::string claimant = {};
};

/// The most jobs that a poller wants.
struct wanted_jobs {
  uint32_t all = 0;
  uint32_t events = UINT32_MAX;
  uint32_t calls = UINT32_MAX;
};

/// Decides which member does which job, and when. A job that several members
/// may do goes to the one with the fewest jobs. Members with equally many take
/// turns. Pure.
class job_scheduler {
public:
  /// Applies a change of the members. `all` already includes it.
  /// @returns the jobs that it has dropped, which are those of members that are
  ///   gone and, after any change, all events that wait
  std::vector<job_id> update(const roster& all, const roster_update& changes);

  /// Whether any member takes such jobs.
  bool has_takers(job_kind kind) const {
    return pools_[index(kind)].takers > 0;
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
  std::optional<uint64_t> busy_member(const job_demand& demand,
                                      uint64_t backlog) const;

  /// Records whether a member has failed at an event. A member that keeps
  /// failing gets one new event and one retry at a time, and twice as many
  /// after each success. After each failure it gets no shared event until
  /// `end_pauses`, unless all members keep failing. Without that pause it would
  /// always have the fewest jobs, and use up all attempts.
  /// @returns whether there is another member, which does not keep failing
  bool judge(const std::string& lease, bool has_failed);
  void end_pauses();

  /// @pre `id` is new; a lease in the demand belongs to a member
  void add(job_id id, job_demand demand);

  /// Ends a job, whether it waits or runs. Does nothing if it is unknown.
  void remove(job_id id);

  /// A silent member gets shared jobs only if all others are silent, too, and
  /// a silent session gets no shared event. A session is silent at first.
  void set_silent(const std::string& lease, bool is_silent);

  /// A poller gets jobs only while it waits for them. From now on it may get
  /// this many, calls first, as far as they fit into one answer.
  /// @param batch how many it asks for at a time; 0 leaves that as it is
  void set_wanted(const std::string& lease, wanted_jobs jobs,
                  uint32_t batch = 0);

  /// The jobs for this resource wait until each `reserve` has its `release`.
  void reserve(const std::string& resource) { busy_.insert(resource); }
  void release(const std::string& resource);

  /// Returns the draining members that have no job left.
  std::vector<member_ref> drained() const;

  /// Returns the jobs that have got a member since the last call, in order.
  std::vector<job_id> take_started() { return std::exchange(started_, {}); }

  /// Returns the member that does a job. @pre the job has started
  const group_member& member_of(job_id id) const;

private:
  using queue = std::set<std::pair<uint64_t, job_id>>;

  struct member_state {
    group_member member;
    uint64_t hash = 0; ///< The hash of its id.
    bool is_silent = false;
    bool is_paused = false;
    bool runs_alone = false;
    uint32_t failures = 0;         ///< In a row.
    uint32_t allowed = UINT32_MAX; ///< Events at a time, after failures.
    std::array<uint32_t, 2> running{};
    uint32_t retries = 0;                      ///< Of the running events.
    std::map<std::string, uint64_t> by_sender; ///< Jobs with a `sender_max`.
    std::array<uint64_t, 2> turn{};            ///< When it last got a job.
    std::array<queue, 2> waiting; ///< Jobs that only this member may do.
    // Of a poller, see `set_wanted`:
    wanted_jobs wanted;
    uint32_t batch = 0;
    std::unordered_set<job_id> given; ///< Started since then.
    std::array<uint32_t, 2> given_of_kind{};
    size_t given_bytes = 0;

    uint32_t room_max(size_t kind) const {
      return kind == 0 ? member.credit : member.calls;
    }
    bool takes(size_t kind) const {
      return room_max(kind) > 0 && !member.is_draining;
    }
    bool has_room(size_t kind) const;
    bool keeps_failing() const;
  };

  struct entry {
    job_demand demand;
    member_state* where = nullptr; ///< Null: it waits for any member.
    bool is_running = false;
  };

  /// Sorts members: by silent or paused, by running jobs, and then by turn.
  using sort_key = std::tuple<bool, uint32_t, uint64_t>;

  /// Events and calls do not wait for each other.
  struct pool {
    std::map<std::string, queue> waiting;   ///< By name.
    std::map<sort_key, member_state*> open; ///< Members with room, best first.
    size_t takers = 0;
    uint64_t takers_hash = 0; ///< Changes when the set of takers changes.
    size_t silent_takers = 0;
    size_t failing_takers = 0;
    size_t running = 0;
    size_t jobs = 0;      ///< Running or waiting.
    size_t poll_room = 0; ///< Enough jobs for two batches of each poller.
  };

  static size_t index(job_kind x) { return x == job_kind::event ? 0 : 1; }
  void count(member_state& x, size_t kind, int sign);
  void count_all(member_state& x, int sign);
  void change(member_state& x, auto apply) {
    count_all(x, -1);
    apply();
    count_all(x, 1);
  }
  /// The same for a change in one pool. A poller's pools share their room.
  void change(member_state& x, size_t kind, auto apply) {
    if (x.member.polls)
      return change(x, apply);
    count(x, kind, -1);
    apply();
    count(x, kind, 1);
  }
  void follow_holder();
  void start_any();
  void start_all(member_state& x);
  const member_state* member_for_key(const job_demand& demand) const;
  member_state* member_for(const job_demand& demand);
  bool may_run(const member_state& x, const job_demand& demand) const;
  std::optional<job_id> next_for(const member_state& x, size_t kind) const;
  bool start_one(member_state& x, size_t kind);
  void start(job_id id, member_state& x);
  void start_shared(size_t kind);
  void start_own(member_state& x, size_t kind);
  void unqueue(job_id id, const entry& x);
  void forget(job_id id);

  std::unordered_map<std::string, member_state> members_; ///< By lease.
  member_state* holder_ = nullptr;
  std::set<std::string> draining_; ///< Leases.
  uint64_t revision_ = 0;
  uint64_t turns_ = 0;
  size_t named_ = 0;
  size_t alone_waiting_ = 0; ///< `is_alone` jobs that wait for any member.
  std::unordered_map<job_id, entry> jobs_;
  /// The resources of running jobs, and those that are reserved.
  std::unordered_multiset<std::string> busy_;
  std::array<pool, 2> pools_;
  std::vector<job_id> started_;
};

} // namespace eventd::actors
