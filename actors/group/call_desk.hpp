// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <deque>
#include <unordered_map>

#include "actors/group/kept_desk.hpp"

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
            kept_desk& kept, std::string life)
    : world_(world), members_(members), jobs_(jobs), kept_(kept),
      life_(std::move(life)) {}

  // As `group_verb` describes them.
  void call(group_request x, group_reply reply);
  void follow(const group_request& x, group_reply reply);
  void cancel(const group_request& x, group_reply reply);
  void rest(group_reply reply);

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
    /// The jobs of a kept call outlive it, so its rows have their own
    /// deadlines.
    std::vector<int64_t> row_ends_ms;
    int64_t timeout_ms = 0;
    size_t rows_open = 0;
    size_t bytes = 0; ///< Of rows and progress.
    int64_t began_ms = 0;
    bool is_operation = false;
    std::vector<follower> followers;
  };

  result<std::vector<const group_member*>> callees(const group_request& x,
                                                   job_label& label);
  void begin(group_request x, body_ptr body, uint64_t kept, group_reply reply);
  void hear(const std::string& id, size_t row, job_news news);
  void take(record& x, size_t row, job_news news);
  bool hold(record& x, size_t bytes);
  void end(record& x, call_state state);
  void tell(record& x);
  void forget(const std::string& id);
  void forget_oldest();
  void end_rest();

  group_world& world_;
  presence& members_;
  job_desk& jobs_;
  kept_desk& kept_;
  const std::string life_;
  std::unordered_map<std::string, record> calls_;
  std::deque<std::pair<int64_t, std::string>> ended_; ///< Time and id.
  std::vector<follower> resters_; ///< They wait until no call is open.
  int64_t rests_until_ms_ = 0;
  size_t open_ = 0; ///< Calls.
  size_t bytes_ = 0;
};

} // namespace eventd::actors
