// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "actors/protocol/interfaces.hpp"

/// The requests to a GROUP, and its answers. Nodes send both as text with named
/// fields and leave out empty ones, so every default must be zero or empty.
namespace eventd::actors {

/// The body of a call, of its progress, or of its answer.
struct call_body {
  std::string type; ///< Content-Type; may be empty.
  std::string bytes;
};

/// An event that is published when a member is lost.
struct last_will {
  std::string channel; ///< In the group's namespace; empty: there is no will.
  event_batch event;
};

/// Names a member. Without a lease, the id is enough.
struct member_ref {
  std::string id = {};
  std::string lease = {};
};

struct group_member {
  std::string id;
  std::string url;   ///< Empty for a session, or if it takes no jobs.
  std::string meta;  ///< A JSON object.
  std::string lease; ///< Random. It tells members with the same id apart.
  int64_t lease_ms = 0;
  int64_t since_ms = 0;
  uint32_t credit = 0; ///< Events that it works on at a time.
  uint32_t calls = 0;  ///< The same for calls.
  bool is_session = false;
  last_will will;
  uint64_t kept = 0;    ///< Number of the kept call that it has applied.
  std::string replaced; ///< Lease of the member that it has replaced.
  uint64_t place = 0;   ///< A member that has joined later has a higher one.
  /// How long it stays a member after it has lost its connection.
  int64_t grace_ms = 0;
  std::string kept_error; ///< Why it has not applied the kept call. Not stored.

  // Only the sockets of Rancher's clients have these:
  /// Patterns of the names that it takes, with spaces between them. Such a
  /// member also gets only one job at a time for each resource.
  std::string names;
  /// Replaces `credit` for a Subscription that has no window of its own.
  uint32_t share = 0;
  /// The node that has its connection, and `this_run` there. The member ends
  /// with that process, because its client never joins with the same id again.
  uint64_t node = 0;
  std::string run;

  member_ref ref() const { return {id, lease}; }
};

/// The revision of a group's members, and its holder.
struct group_mark {
  uint64_t revision = 0;
  std::string holder; ///< Id of a member; empty: there is none.
  uint64_t fence = 0;
};

enum class change_kind : uint8_t { join, update, leave };

/// Why a member is gone, as users see it.
namespace leave_reason {
inline constexpr const char* left = "left";
inline constexpr const char* disconnected = "disconnected";
inline constexpr const char* expired = "lease-expired";
inline constexpr const char* replaced = "replaced";
inline constexpr const char* deleted = "deleted";
} // namespace leave_reason

struct roster_change {
  change_kind kind = change_kind::join;
  group_member member;
  std::string reason; ///< Why the member has left.
  group_mark mark;    ///< The mark after this change.
};

enum class job_kind : uint8_t { event, call, cancel };

/// An event, a call or a cancellation for one member.
struct group_job {
  job_kind kind = job_kind::event;
  std::string token;      ///< Random. Only this member learns it.
  int64_t timeout_ms = 0; ///< The time that is left.
  // Of a call:
  call_body body;
  bool is_kept = false; ///< It is the kept call, and no caller waits for it.
  uint64_t kept = 0;    ///< Its number, if the group keeps it.
  // Of an event:
  event_batch event;
  delivery_origin origin;
  error_extensions error; ///< Its code is 0 unless it is a dead letter.
};

enum class call_rule : uint8_t { one, all, quorum, any };
enum class row_state : uint8_t { open, ok, error, timeout, gone };
enum class call_state : uint8_t {
  pending,
  running,
  succeeded,
  failed,
  timeout,
  cancelled,
  unknown,
};

/// What one member has said to a call: its answer, or its progress.
struct call_row {
  std::string member;
  row_state state = row_state::open;
  int32_t status = 0;
  int64_t took_ms = 0;
  call_body body;
  uint64_t revision = 0; ///< The call's revision at that moment.
};

/// The state of a call, as its caller sees it.
struct call_view {
  std::string id;
  call_state state = call_state::pending;
  call_rule rule = call_rule::one;
  uint64_t revision = 0; ///< Grows with each change.
  uint64_t roster_revision = 0;
  uint64_t kept = 0; ///< Its number, if the group keeps it.
  std::vector<call_row> progress;
  std::vector<call_row> rows; ///< Empty until it has ended.

  bool has_ended() const { return state > call_state::running; }
};

/// What can be asked of a GROUP. With a `wait_ms`, it holds its answer back for
/// at most so long, until it has news.
namespace group_verb {

/// Answers the changes since the revision `after`, or else all members.
struct members {
  uint64_t after = 0;
  bool has_after = false;
  int64_t wait_ms = 0;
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

// Nodes before protocol version 4 refuse the next three, and the asker goes on.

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
};

/// Refuses new calls for a while, and waits until the open ones have ended.
struct rest {};

/// A verb of a newer node. The GROUP refuses it.
struct unknown {
  uint8_t number = UINT8_MAX;
};

/// Nodes send the position in this list. Add new verbs just before `unknown`.
using any = std::variant<members, join, renew, leave, take, answer, progress,
                         receipt, call, follow, cancel, kept, forget, end, miss,
                         room, rest, unknown>;

} // namespace group_verb

struct group_request {
  std::string group = {}; ///< "namespace/name"
  group_verb::any verb = {};

  template <class Verb>
  bool is() const {
    return std::holds_alternative<Verb>(verb);
  }

  /// Returns how long the GROUP may hold its answer back.
  int64_t wait_ms() const;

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
  // Fails: not_leader (it does not run now, or does not exist), not_found,
  // no_responders, no_members, fenced, outcome_unknown, overloaded.
  caf::replies_to<atom::call, group_request>::with<group_answer>>;

/// Returns the error for a call that no member takes.
failure nobody_takes(const std::string& group, const group_verb::call& x);

/// Returns a random text that differs with each start of the process.
const std::string& this_run();

/// Progress can extend a call or an event to this multiple of its timeout.
inline constexpr int64_t job_extensions_max = 10;

/// How long a planned stop or change of leader waits for open calls.
inline constexpr int64_t call_rest_ms_max = 500;

/// The longest time that a request waits for news. The asker then asks again.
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

// These are stored, too: docs/internals/storage-format.md.

void each_field(auto& f, call_body& x) {
  f("type", x.type);
  f("bytes", x.bytes);
}

void each_field(auto& f, last_will& x) {
  f("channel", x.channel);
  f("event", x.event);
}

void each_field(auto& f, group_member& x) {
  f("id", x.id);
  f("url", x.url);
  f("meta", x.meta);
  f("lease", x.lease);
  f("ms", x.lease_ms);
  f("since", x.since_ms);
  f("credit", x.credit);
  f("calls", x.calls);
  f("session", x.is_session);
  f("will", x.will);
  f("kept", x.kept);
  f("replaced", x.replaced);
  f("place", x.place);
  f("grace", x.grace_ms);
  f("kepterror", x.kept_error);
  f("names", x.names);
  f("share", x.share);
  f("node", x.node);
  f("run", x.run);
}

void each_field(auto& f, group_mark& x) {
  f("revision", x.revision);
  f("holder", x.holder);
  f("fence", x.fence);
}

} // namespace eventd::actors
