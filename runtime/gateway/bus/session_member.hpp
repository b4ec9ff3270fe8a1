// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "actors/base/protocol/groups.hpp"
#include "runtime/base/net/wakeup.hpp"
#include "runtime/gateway/bus/downstream.hpp"

namespace eventd::runtime {

class bus;

/// Subtracts the travel time from the time that each job has left. This way,
/// nobody compares the clocks of two nodes.
/// @returns whether it has removed a call that may have expired
bool deduct_travel(std::vector<actors::group_job>& jobs, int64_t travel_ms);

/// Makes a connected client a member of a group. It passes the client's jobs
/// on, and renews the lease for as long as it hears from the client. Its owner
/// sets the functions that write to the client. Threads: the I/O thread.
class session_member : public std::enable_shared_from_this<session_member> {
public:
  std::function<void(const actors::group_job&)> on_job;
  /// Called at the start and on each change. It gets the fence if the member is
  /// the holder, and 0 if not.
  std::function<void(uint64_t)> on_role = [](uint64_t) {};

  session_member(bus& on, std::shared_ptr<downstream> client, std::string group,
                 actors::group_member member);

  /// @param previous_lease lets the member keep its place; it may be empty
  task<result<actors::group_mark>> join(std::string previous_lease);

  /// Passes jobs on until the membership ends or the connection closes. Returns
  /// the reason.
  /// @pre it has joined
  task<std::string> run();

  /// Call it whenever the client shows that it is alive.
  void heard();

  void leave(const std::string& reason);

  /// Call it when the connection has closed.
  void end();

  /// Returns a request in the name of this member.
  actors::group_request request(actors::group_verb::any verb) const;

  const std::string& group() const { return group_; }
  const actors::group_member& settings() const { return member_; }

private:
  void send_leave();
  task<> send_pings();
  task<std::string> take_jobs();
  int64_t travel_ms(const actors::group_answer& answer) const;
  bool take_push(actors::group_answer& answer);
  void pass_on(const actors::group_answer& answer);

  bus& bus_;
  const std::shared_ptr<downstream> client_;
  const std::string group_;
  const actors::group_member member_;
  wakeup pause_;
  std::string leaving_;           ///< The reason, once it wants to leave.
  actors::group_verb::take take_; ///< Tells the group what has arrived.
  std::optional<uint64_t> role_;  ///< The last value passed to `on_role`.
  int64_t asked_ms_ = 0;          ///< When it has sent the last `take`.
  int64_t renewed_ms_ = 0;
  bool is_member_ = false;
  bool has_ended_ = false; ///< The connection has closed.
};

} // namespace eventd::runtime
