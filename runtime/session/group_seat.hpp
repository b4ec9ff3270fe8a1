// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <memory>

#include "runtime/group/ask_group.hpp"
#include "runtime/net/wakeup.hpp"
#include "runtime/session/websocket.hpp"

namespace eventd::runtime {

/// A WebSocket as a member of a group: renews its lease for as long as the
/// client is heard, and fetches its jobs. Its owner says how they are written.
/// Threads: the I/O thread.
class group_seat : public std::enable_shared_from_this<group_seat> {
public:
  std::function<void(const actors::group_job&)> on_job;
  /// With the fence if it is the holder, or else 0: first, and on each change.
  std::function<void(uint64_t)> on_role = [](uint64_t) {};

  group_seat(io_worker& worker, websocket_ptr socket, std::string group,
             actors::group_member member);

  /// @param previous_lease lets it keep its place; may be empty
  task<result<actors::group_mark>> join(std::string previous_lease);

  /// Until it is no member any more, or the socket closes; answers the reason.
  /// @pre it has joined
  task<std::string> run();

  /// Call it from `websocket::on_heard`.
  void heard();

  void leave(const std::string& reason);

  /// Call it when the socket has closed.
  void end();

  /// A request in the name of this member.
  actors::group_request request(actors::group_verb verb) const;

  const actors::group_member& member() const { return member_; }

private:
  task<> send_pings();
  task<std::string> take_jobs();
  void note_deadline(const actors::group_job& job);
  int64_t now_ms() const;

  io_worker& worker_;
  const websocket_ptr socket_;
  const std::string group_;
  const actors::group_member member_;
  wakeup pause_;
  std::string leaving_; ///< The reason, once it wants to leave.
  int64_t renewed_ms_ = 0;
  bool is_member_ = false;
  bool has_ended_ = false; ///< The socket has.
};

} // namespace eventd::runtime
