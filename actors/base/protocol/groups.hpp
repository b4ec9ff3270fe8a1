// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "actors/base/protocol/group_values.hpp"

/// The requests to a GROUP, and its answers. Nodes send both as text with named
/// fields and leave out empty ones, so every default must be zero or empty.
namespace eventd::actors {

/// What can be asked of a GROUP. With a `wait_ms`, it holds its answer back for
/// at most so long, until it has updates.
namespace group_verb {

/// Answers the changes since the revision `after`, or else all members.
struct members {
  uint64_t after = 0;
  bool has_after = false;
  int64_t wait_ms = 0;
  /// Answers only their number, in `after`. Before 0.8.0, it lists them.
  bool counts = false;
};

struct join {
  group_member member = {};
  std::string previous_lease = {}; ///< Lets a session keep its place.
};

struct renew {
  member_ref member = {};
};

struct leave {
  member_ref member = {};
  std::string reason = {};
};

/// Fetches the jobs of a session. It repeats `life`, `after` and `fence` of the
/// last answer, which tells the GROUP what has arrived.
struct take {
  member_ref member = {};
  std::string life = {};
  uint64_t after = 0;
  uint64_t fence = 0;
  int64_t wait_ms = 0;
  bool is_stopping = false; ///< The session's node is about to stop.
};

/// Ends a job.
struct answer {
  std::string token = {};
  member_ref member = {}; ///< With a lease, the job must be this member's.
  call_body body = {};
  int32_t status = 0;
  event_batch reply = {};
  int64_t retry_after_ms = 0;
  bool wants_receipt = false; ///< The GROUP answers only after the `receipt`.
};

/// Reports on a job, and extends its deadline.
struct progress {
  std::string token = {};
  member_ref member = {}; ///< As in `answer`.
  call_body body = {};
};

/// A SUBSCRIPTION has stored that the event with this token is finished.
struct receipt {
  std::string token = {};
};

struct call {
  std::string id = {};
  member_ref member = {}; ///< Only an id. If it is empty, any member will do.
  call_body body = {};
  call_rule rule = call_rule::one;
  int64_t timeout_ms = 0;
  int64_t wait_ms = 0;
  bool keeps = false;
  bool is_operation = false;
  bool is_for_holder = false;
};

/// Answers the state of a call when its revision is higher than `after`.
struct follow {
  std::string id = {};
  uint64_t after = 0;
  int64_t wait_ms = 0;
  int64_t timeout_ms = 0; ///< If set, it limits the asker's retries.
};

struct cancel {
  std::string id = {};
};

struct kept {};   ///< Answers the kept call.
struct forget {}; ///< Removes the kept call.
struct end {}; ///< The Group is being deleted: removes members and kept call.

// Nodes before protocol version 4 refuse the next six, and the asker goes on.

/// The node of a session hears nothing from the client.
struct miss {
  member_ref member = {};
  /// If set, the connection is lost, and the member leaves after this time.
  int64_t grace_ms = 0;
};

/// The window of a Subscription is full. Waits until a member can take more,
/// and answers in `after` how many attempts should not count for the window.
struct room {
  std::string subscription = {};
  int64_t wait_ms = 0;
  bool has_own_window = false;
  /// It uses only a part of its window, to save memory. Then it also gets an
  /// answer as soon as members have all its events. Nodes older than 0.7.0
  /// ignore this field.
  bool is_throttled = false;
};

/// Refuses new calls for a while, and waits until the open ones have ended.
struct rest {};

/// Fetches the jobs of a member that polls, and renews its lease.
struct poll {
  member_ref member = {};
  std::string id = {}; ///< If it is asked again, it gets the same jobs.
  uint32_t max = 0;
  int64_t wait_ms = 0;
  int64_t whole_wait_ms = 0; ///< The client's, which may take several polls.
  /// If set, `life` and `after` say what has arrived, and the rest comes again.
  bool has_cursor = false;
  std::string life = {};
  uint64_t after = 0;
  uint64_t role = 0; ///< The fence of that answer if it was the holder's.
  bool is_continued = false; ///< It is not the first poll of that wait.
  // How many of `max` it cannot start, because their handlers are busy. Nodes
  // before protocol version 5 ignore these, and `busy`.
  uint32_t fewer_events = 0;
  uint32_t fewer_calls = 0;
  /// The `job_name` of each event that it still works on.
  std::vector<std::string> busy = {};
};

/// The client of a `poll` is gone. Ends it, or takes its jobs back.
struct hang_up {
  member_ref member = {};
  std::string id = {};
};

/// The member gets no new jobs, and leaves when it has none.
struct drain {
  member_ref member = {};
};

/// Returns the events of a Subscription that no member has got yet, because
/// some of them were erased.
struct withdraw {
  std::string subscription = {};
};

/// A verb of a newer node. The GROUP refuses it.
struct unknown {
  uint8_t number = UINT8_MAX;
};

/// Nodes send the position in this list. Add new verbs just before `unknown`.
using any = std::variant<members, join, renew, leave, take, answer, progress,
                         receipt, call, follow, cancel, kept, forget, end, miss,
                         room, rest, poll, hang_up, drain, withdraw, unknown>;

} // namespace group_verb

/// Makes a verb speak for this member, if it is a member's verb.
void set_member(group_verb::any& verb, const member_ref& member);

struct group_request {
  std::string group = {}; ///< "namespace/name"
  group_verb::any verb = {};

  template <class Verb>
  bool is() const {
    return std::holds_alternative<Verb>(verb);
  }

  /// Returns how long the GROUP may hold its answer back.
  int64_t wait_ms() const;

  /// Returns what it uses that is new in protocol version 4, and that an older
  /// GROUP would refuse or ignore. Empty: nothing.
  std::string_view novelty() const;

  /// Whether it does no harm to ask again if the first outcome is unknown.
  bool is_repeatable() const {
    return !is<group_verb::call>() && !is<group_verb::answer>();
  }
};

struct group_answer {
  group_mark mark;
  std::string life;    ///< The run of the actor in which `after` counts.
  uint64_t after = 0;  ///< For the next `take`.
  int64_t held_ms = 0; ///< How long a `take` has waited at the GROUP.
  std::string reason;  ///< If set, the member that asked is gone.
  bool is_snapshot = false;
  std::vector<group_member> members; ///< All, or the one that asked.
  std::vector<roster_change> changes;
  std::vector<group_job> jobs;
  call_view call;
  call_body kept;
  uint64_t kept_number = 0; ///< 0 if there is no kept call.
};

/// GROUP: members with leases, and their work. It also plays DISPATCHER, and
/// then fails with `no_responders` if no member has finished the attempt.
using group_actor = dispatcher_actor::extend<
  // Fails: not_ready (it does not run now, or does not exist), not_found,
  // no_responders, no_members, fenced, outcome_unknown, overloaded.
  caf::replies_to<atom::call, group_request>::with<group_answer>>;

/// Returns the error for a call that no member takes.
failure nobody_takes(const std::string& group, const group_verb::call& x);

/// Returns a name that stays the same if one attempt is handed out again, as
/// after a restart. It is empty if the event is not from a Subscription.
std::string job_name(const delivery_origin& from, const event_view& event);

/// Returns a random text that differs with each start of the process.
const std::string& this_run();

/// Progress can extend a call or an event to this multiple of its timeout.
inline constexpr int64_t job_extensions_max = 10;

/// How long a planned stop or change of leader waits for open calls.
inline constexpr int64_t call_rest_ms_max = 500;

/// The longest time that a request waits for updates. The asker then asks
/// again.
inline constexpr int64_t group_wait_ms_max = 10'000;

// -- as text ------------------------------------------------------------------

std::string encode(const group_request& x);
std::string encode(const group_answer& x);
/// @returns false if it is not such a text
bool decode(std::string_view text, group_request& x);
bool decode(std::string_view text, group_answer& x);

template <class Inspector, class T>
typename Inspector::result_type inspect_as_text(Inspector& f, T& x) {
  std::string text;
  if constexpr (Inspector::reads_state)
    text = encode(x);
  auto load = [&]() -> caf::error {
    if (decode(text, x))
      return caf::none;
    return to_caf(failure{ec::corrupt_record, "a group's message is damaged"});
  };
  return f(text, caf::meta::load_callback(load));
}

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, group_request& x) {
  return inspect_as_text(f, x);
}

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, group_answer& x) {
  return inspect_as_text(f, x);
}

} // namespace eventd::actors
