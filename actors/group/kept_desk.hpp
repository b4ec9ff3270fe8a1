// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <string>

#include "actors/group/job_desk.hpp"

namespace eventd::actors {

/// Sees to it that the newest kept call is the last that each member applies.
class kept_desk {
public:
  kept_desk(group_world& world, presence& members, job_desk& jobs)
    : world_(world), members_(members), jobs_(jobs) {}

  /// Sends a kept call to one member. The job stays open after its caller's
  /// deadline, because it matters when the member is done with it.
  void send(job_order order, const group_member& to, uint64_t number);

  /// Sends the kept call to a member that lacks it, unless one is on its way or
  /// the member has just failed.
  void offer(const group_member& x);

  /// A session has answered a job that is not open any more.
  void on_late_answer(const group_request& x);

  void tick();

private:
  struct debt {
    std::string lease;     ///< A member that joins anew need not wait.
    size_t open = 0;       ///< Jobs.
    uint32_t failures = 0; ///< Of the newest call.
    int64_t due_ms = 0;    ///< When it is offered again; 0: at a renewal.
  };

  void on_end(const group_member& x, uint64_t number, const job_news& news);
  void offer_in(const std::string& id, int64_t ms);

  group_world& world_;
  presence& members_;
  job_desk& jobs_;
  std::map<std::string, debt> debts_; ///< By the member's id.
  std::string name_;                  ///< In the kept call with this number:
  uint64_t name_number_ = 0;
};

} // namespace eventd::actors
