// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <deque>
#include <set>
#include <unordered_map>

#include "actors/group/job_outbox.hpp"
#include "actors/group/job_scheduler.hpp"
#include "actors/group/presence.hpp"

namespace eventd::limits {

/// Polls of one member that wait. Beyond it, the oldest ends without jobs.
inline constexpr size_t member_polls_max = 16;

/// How long the events of a group that has started wait for the first poll of
/// each stored member, which says what that member still works on.
inline constexpr int64_t claims_wait_ms = 3'000;

} // namespace eventd::limits

namespace eventd::actors {

/// The members that poll, and their open polls. The scheduler gives such a
/// member jobs only while a poll waits. So no job waits for a member that is
/// busy or dead while another could do it.
class poller_table {
public:
  /// Returns the job with this token.
  using job_finder = std::function<group_job(const std::string&)>;

  poller_table(group_world& world, presence& members, job_scheduler& scheduler,
               std::string life, job_finder show)
    : world_(world), members_(members), scheduler_(scheduler),
      life_(std::move(life)), show_(std::move(show)) {}

  void members_changed(const roster_update& update);

  /// The poll is answered in `flush` at the earliest.
  void poll(const group_verb::poll& x, group_reply reply);
  void hang_up(const group_verb::hang_up& x);

  /// Call it when the stored members have been loaded.
  void expect_claims();

  /// Whether a member may still work on events that it has not named yet.
  bool awaits_claims() const {
    return !unheard_.empty() && world_.now_ms() < claims_end_ms_;
  }

  /// Whether this member may work on events from before the start, which their
  /// subscriptions have not sent again yet. If so, a tick follows.
  bool may_have_claims(const std::string& lease);

  /// Returns the lease of the member that still works on this event, or else an
  /// empty text. A claim counts only once.
  std::string take_claim(const delivery_request& x);

  /// Returns null if no poller has this lease.
  job_outbox* outbox_of(const std::string& lease);

  /// The outbox of this member has got a token. It may be no poller.
  void wake(const std::string& lease) {
    if (pollers_.contains(lease))
      due_.push_back(lease);
  }

  /// Whether an open poll keeps the lease alive.
  bool is_waiting(const std::string& lease) const;

  /// Whether this is a poller whose answer with this job may have arrived.
  bool may_have_got(const std::string& lease, uint64_t place) const;

  /// Answers the polls that have updates, and asks the scheduler for jobs for
  /// new ones. Call it when all jobs that have started are in their outboxes.
  /// @returns whether it must be called again
  bool flush();

  void tick();
  void close(const failure& why);

private:
  struct open_poll {
    group_verb::poll asked;
    int64_t began_ms = 0;
    bool keeps_lease = false;
    group_reply reply;

    int64_t end_ms() const;
  };

  struct sent_answer {
    std::string id;
    std::vector<uint64_t> places;
  };

  struct poller {
    member_ref member;
    job_outbox box;
    /// The last one gets the jobs. An older one may be from a node that has
    /// failed.
    std::vector<open_poll> polls;
    std::deque<sent_answer> answers; ///< The last ones, for `take_back`.
    std::set<uint64_t> returned;     ///< Places whose answer was lost.
    std::vector<std::string> busy;   ///< As its last poll said.
    uint64_t role = 0;      ///< The fence that it was told; 0 as a standby.
    bool has_asked = false; ///< The scheduler knows the last of `polls`.
  };

  poller* find(const member_ref& x);
  uint64_t role_of(const poller& x) const;
  void set_busy(poller& x, std::vector<std::string> jobs);
  void take_back(poller& x, const std::string& id);
  std::vector<uint64_t> unsent(poller& x, size_t count_max);
  void serve(poller& x);
  void end_poll(poller& x, size_t index, const std::vector<uint64_t>& places);
  void reset(poller& x);

  group_world& world_;
  presence& members_;
  job_scheduler& scheduler_;
  const std::string life_;
  const job_finder show_;
  std::unordered_map<std::string, poller> pollers_; ///< By lease.
  std::vector<std::string> due_;                    ///< Leases, for `flush`.
  deadline_set ends_; ///< By lease: when its first poll is over.
  std::unordered_map<std::string, std::string> claims_; ///< Leases, by job.
  std::set<std::string> unheard_; ///< Leases of loaded members without a poll.
  int64_t claims_end_ms_ = 0;
  uint64_t fence_ = 0;
};

} // namespace eventd::actors
