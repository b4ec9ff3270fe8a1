// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <memory>
#include <unordered_map>

#include "actors/group/call_poster.hpp"
#include "actors/group/job_outbox.hpp"
#include "actors/group/job_scheduler.hpp"
#include "actors/group/poller_table.hpp"
#include "actors/group/presence.hpp"

namespace eventd::limits {

/// Events and calls that are open in one group. More get `ec::overloaded`.
inline constexpr size_t group_jobs_max = 16'384;
inline constexpr size_t group_job_bytes_max = size_t{64} << 20;

/// A group may hold so much of a pool even if other groups have filled it.
inline constexpr size_t group_bytes_min = size_t{256} << 10;

/// How long an event waits for a member. Then it goes back to its SUBSCRIPTION.
/// That must happen before the SUBSCRIPTION counts the attempt as timed out.
inline constexpr int64_t event_wait_ms_max = 3'000;

} // namespace eventd::limits

namespace eventd::actors {

/// What has become of a job.
struct job_update {
  enum class kind : uint8_t {
    started,
    progress,
    // These end the job:
    answered, ///< With status 0 if its endpoint could not be reached.
    timeout,
    gone, ///< Its member has left, or never got it.
    lost, ///< Its member has died or was cut off while it had the job.
  };
  kind what = kind::started;
  delivery_outcome outcome = {}; ///< Its `body` is not cut short.
  std::string type = {};         ///< The Content-Type of the body.
  std::string member = {}; ///< Not in `started`. Empty: it had not started.
};

struct job_order {
  job_demand demand;
  /// A call's time counts from now, an event's from when a member gets it.
  int64_t timeout_ms = 0;
  size_t bytes = 0; ///< What it adds to the memory that is held.
  std::unique_ptr<delivery_request> event; ///< One of these two is set.
  std::shared_ptr<const call_body> call;
  bool is_kept = false; ///< As in `group_job`.
  uint64_t kept = 0;
  std::function<void(job_update&&)> tell;
};

/// Returns the number of the kept call with this token, or 0 for another job.
uint64_t kept_number_of(std::string_view token);

/// Sends jobs to members, and passes their answers back. It posts jobs to
/// endpoints. The jobs of a session go through its `job_outbox`.
class job_dispatcher {
public:
  job_dispatcher(group_world& world, presence& members, std::string life)
    : world_(world), members_(members), life_(std::move(life)),
      pollers_(world, members, scheduler_, life_, [this](const auto& token) {
        return shown(token, world_.now_ms());
      }) {}

  /// Call it after each change of `presence::stored`.
  void members_changed(const roster_update& update);
  void heard_of(const group_member& x);
  /// A session's node has lost the client, or hears nothing of it. If the
  /// member leaves before it is heard again, its jobs are `lost`.
  void miss(const member_ref& x);

  const job_scheduler& scheduler() const { return scheduler_; }
  poller_table& pollers() { return pollers_; }

  /// A group leaves as much of the node's pool free as it holds.
  size_t bytes_max() const {
    return std::clamp(held_.budget().left(), limits::group_bytes_min,
                      limits::group_job_bytes_max);
  }

  /// An idle group takes one job even if the pool is full.
  /// @errors `ec::overloaded`
  result<void> check_room(size_t jobs, size_t bytes) const;

  /// Queues a job. It starts in `flush` at the earliest.
  job_id add(job_order order);
  job_id next_id() const { return last_id_ + 1; }
  bool is_open(const std::string& token) const {
    return tokens_.contains(token);
  }

  /// Cancels a job that nobody waits for. Does nothing if it has ended.
  void drop(job_id id) { extract(id, true); }

  /// Ends a job, and passes the update to `job_order::tell`.
  void finish(job_id id, job_update update);

  /// Ends the events of a subscription that have not left for a member yet.
  void withdraw(const std::string& subscription);

  void take(const group_verb::take& x, group_reply reply, group_reply push);
  /// @returns whether the answer has ended a job
  bool answer(const group_verb::answer& x, group_reply reply);
  void progress(group_verb::progress x, group_reply reply);
  void receipt(const std::string& token);

  /// Starts the jobs that have a member. Call it after each message to the
  /// GROUP.
  void flush();

  void tick();

  /// Fails all waiting requests, except those of callers.
  void close(const failure& why);

private:
  struct job {
    job_order order;
    int64_t deadline_ms = 0;
    int64_t cap_ms = 0;
    // Once it has started:
    std::string token;
    std::string member;
    std::string lease;
    uint64_t place = 0; ///< In a session's outbox; 0: it was posted.
    uint64_t fence = 0; ///< Set if it is for the holder.
  };

  struct open_receipt {
    int64_t until_ms = 0;
    group_reply reply;
  };

  job_outbox* outbox_of(const std::string& lease);
  void start_jobs();
  void start(job_id id);
  void post(job_id id, const job& x, const std::string& url);
  void posted(job_id id, job_update update);
  std::optional<job> extract(job_id id, bool cancels);
  void judge(const job& x, job_update& update);
  void expire(job_id id);
  void reserve_resource(const std::string& name);
  result<job_id> find(const std::string& token, const member_ref& member);
  group_job shown(const std::string& token, int64_t now) const;
  uint64_t fill(const std::string& lease, job_outbox& box, std::string token);
  void hand_out(job_outbox& box);

  group_world& world_;
  const presence& members_;
  const std::string life_;
  job_scheduler scheduler_;
  call_poster poster_{world_};
  std::map<job_id, job> jobs_;
  std::unordered_map<std::string_view, job_id> tokens_; ///< Views of `jobs_`.
  std::unordered_map<std::string, job_outbox>
    outboxes_; ///< Of connected sessions.
  poller_table pollers_;
  std::vector<std::string> filled_; ///< Leases of outboxes with updates.
  std::unordered_map<std::string, open_receipt> receipts_; ///< By token.
  /// Resources whose job was just answered, by the end of their pause.
  std::multimap<int64_t, std::string> reserved_;
  int64_t pauses_end_ms_ = 0; ///< For failing members; 0 if none pauses.
  uint64_t fence_ = 0;
  byte_budget::charge held_{world_.pool(memory_pool::group_jobs)};
  job_id last_id_ = 0;
  uint64_t last_place_ = 0;
};

} // namespace eventd::actors
