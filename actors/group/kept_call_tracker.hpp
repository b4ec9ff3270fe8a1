// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <string>

#include "actors/group/job_dispatcher.hpp"

namespace eventd::actors {

/// Makes sure that each member applies the newest kept call last.
class kept_call_tracker {
public:
  kept_call_tracker(group_world& world, presence& members, job_dispatcher& jobs)
    : world_(world), members_(members), jobs_(jobs) {}

  /// Sends a kept call to one member. The job stays open after its caller's
  /// deadline, because the tracker must know in which order the member ends its
  /// calls.
  void send(job_order order, const group_member& to, uint64_t number);

  /// Sends the kept call to a member that lacks it, unless one is on its way or
  /// the member has just failed.
  void offer(const group_member& x);

  /// A session has answered a job that is not open any more.
  void on_late_answer(const group_verb::answer& x);

  void tick();

private:
  struct debt {
    std::string lease;     ///< A member with a new lease need not wait.
    size_t open = 0;       ///< Jobs that have not ended.
    uint32_t failures = 0; ///< At the newest call.
    int64_t due_ms = 0;    ///< When it is offered again; 0: at a renewal.
  };

  void on_end(const member_ref& x, uint64_t number, const job_update& update);
  void offer_in(const std::string& id, int64_t ms);

  group_world& world_;
  presence& members_;
  job_dispatcher& jobs_;
  std::map<std::string, debt> debts_; ///< By the member's id.
  std::string name_;                  ///< Of the kept call `name_number_`.
  uint64_t name_number_ = 0;
};

} // namespace eventd::actors
