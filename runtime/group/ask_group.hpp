// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "actors/protocol/groups.hpp"
#include "actors/protocol/objects.hpp"
#include "runtime/group/member_text.hpp"
#include "runtime/net/net.hpp"

namespace eventd::limits {

/// Requests of one node that wait at groups. Past it, new members, watches and
/// calls are `ec::overloaded`.
inline constexpr size_t group_asks_max = 16'384;

} // namespace eventd::limits

/// How HTTP requests and sessions talk to groups. Threads: the I/O thread.
namespace eventd::runtime {

class io_worker;

/// Asks a group, wherever it runs, and waits through a change of leader. To
/// join or to keep a call creates the Group.
/// @param is_given_up if it becomes true, the request is not tried again
/// @errors what GROUP answers; `ec::not_found`: there is no such Group
task<result<actors::group_answer>> ask_group(io_worker& worker,
                                             actors::group_request request,
                                             const bool* is_given_up = nullptr);

/// The same if a failure needs no handling, because a lease or deadline has the
/// same effect later.
void tell_group(io_worker& worker, actors::group_request request);

/// Returns when an object that does not exist may have been created, or after
/// some seconds. It always takes a moment, so it can be called in a loop.
task<> wait_for_object(io_worker& worker, actors::object_query what);

/// One call, from its request to its end.
class open_call {
public:
  /// @param request all of `group_verb::call` but verb, token and wait
  open_call(io_worker& worker, actors::group_request request);

  /// Answers the call as it has ended; an operation, as it has begun.
  /// @errors why no member has got it
  task<result<actors::call_view>>
  run(std::function<void(const actors::call_row&)> on_progress = {});

  void cancel();
  bool is_cancelled() const { return is_cancelled_; }

private:
  io_worker& worker_;
  actors::group_request request_;
  bool is_cancelled_ = false;
};

/// Follows who is in a group, also before it exists and after it is deleted.
class member_watch {
public:
  member_watch(io_worker& worker, std::string group,
               std::optional<uint64_t> since);

  /// What has happened; nothing, after some seconds without news. The first
  /// call does not wait. Later ones wait through a failover.
  task<result<std::vector<presence_note>>> next();

private:
  io_worker& worker_;
  actors::group_request request_;
};

} // namespace eventd::runtime
