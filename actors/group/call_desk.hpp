// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <deque>
#include <set>
#include <unordered_map>

#include "actors/group/job_desk.hpp"

namespace eventd::limits {

/// Of all replies to one call. One that does not fit counts as an error.
inline constexpr size_t call_replies_bytes_max = size_t{4} << 20;

/// Reports of progress that a call remembers, and the size of one.
inline constexpr size_t call_progress_max = 32;
inline constexpr size_t progress_bytes_max = size_t{4} << 10;

/// Those who wait for one call. Past it: `ec::overloaded`.
inline constexpr size_t call_followers_max = 256;

/// Calls that have ended are remembered for so long. If there are more, or all
/// calls hold more bytes, the oldest are forgotten earlier.
inline constexpr int64_t ended_call_ms = 300'000;
inline constexpr size_t ended_calls_max = 16'384;
inline constexpr size_t calls_bytes_max = size_t{64} << 20;

} // namespace eventd::limits

namespace eventd::actors {

/// The calls of a group. A call is one job for each member that it asks, and
/// ends when all of them have.
class call_desk {
public:
  call_desk(group_world& world, presence& members, job_desk& jobs,
            std::string life)
    : world_(world), members_(members), jobs_(jobs), life_(std::move(life)) {}

  // As `group_verb` describes them.
  void call(group_request x, group_reply reply);
  void follow(const group_request& x, group_reply reply);
  void cancel(const group_request& x, group_reply reply);

  /// Sends the kept call to a member that has not answered it.
  void offer_kept(const group_member& x);

  void tick();

  /// Ends all calls as `unknown`.
  void close();

private:
  using body_ptr = std::shared_ptr<const call_body>;

  struct follower {
    int64_t until_ms = 0;
    group_reply reply;
  };

  struct record {
    call_view view;
    std::vector<call_row> rows;
    std::vector<job_id> jobs;
    size_t rows_open = 0;
    size_t bytes = 0; ///< Of rows and progress.
    int64_t began_ms = 0;
    bool is_operation = false;
    std::vector<follower> followers;
  };

  result<std::vector<const group_member*>> callees(const group_request& x);
  void begin(group_request x, body_ptr body, uint64_t kept, group_reply reply);
  job_id send(job_order order, const group_member* to, uint64_t kept);
  void take(record& x, size_t row, job_news news);
  bool hold(record& x, size_t bytes);
  void end(record& x, call_state state);
  void tell(record& x);
  void forget(const std::string& id);
  void forget_oldest();

  group_world& world_;
  presence& members_;
  job_desk& jobs_;
  const std::string life_;
  std::unordered_map<std::string, record> calls_;
  std::deque<std::pair<int64_t, std::string>> ended_; ///< Time and id.
  /// By lease: the newest job that brings a kept call to this member.
  std::unordered_map<std::string, job_id> kept_jobs_;
  size_t bytes_ = 0;
};

} // namespace eventd::actors
