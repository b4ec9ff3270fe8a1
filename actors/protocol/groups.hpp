// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "actors/protocol/interfaces.hpp"

/// What is asked of a GROUP, and what it answers. Between nodes both travel as
/// text with named fields, so every default is zero or empty.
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

struct group_member {
  std::string id;
  std::string url;   ///< Empty: a session, or an endpoint that is only present.
  std::string meta;  ///< A JSON object.
  std::string lease; ///< Random. It tells apart those that had the same id.
  int64_t lease_ms = 0;
  int64_t since_ms = 0;
  uint32_t credit = 0; ///< Events that it works on at a time.
  uint32_t calls = 0;  ///< The same for calls.
  bool is_session = false;
  last_will will;
  uint64_t kept = 0;    ///< Number of the kept call that it has applied.
  std::string replaced; ///< Lease of the member whose place it took.
  uint64_t place = 0;   ///< A member that has joined later has a higher one.
  /// For so long, a lost connection is no leave.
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
};

/// Where a group stands.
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
  std::string reason; ///< Of a leave.
  group_mark mark;    ///< After it.
};

enum class job_kind : uint8_t { event, call, cancel };

/// Something that one member is to do.
struct group_job {
  job_kind kind = job_kind::event;
  std::string token;      ///< Random. Only this member learns it.
  int64_t timeout_ms = 0; ///< What is left.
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
  uint64_t revision = 0; ///< Of the call, when this was said.
};

/// Where a call stands.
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

/// Each verb names the fields of `group_request` that it reads. "Waits" means:
/// for news after `after`, at most `wait_ms`.
enum class group_verb : uint8_t {
  /// Waits if `has_after`. Answers the changes, or else all members.
  members,
  join,  ///< `member`; `token` is a session's previous lease.
  renew, ///< `member.id`, and a session's `member.lease`.
  leave, ///< The same, and `reason`.
  /// The same, `life` and `fence` as last answered, and `is_stopping`. Waits
  /// for a session's jobs.
  take,
  /// `token`, `status`, `body`, `reply`, `retry_after_ms`, `wants_receipt`; and
  /// `member.lease`, if only that member may say so.
  answer,
  progress, ///< `token`, `body`, and `member.lease` as for `answer`.
  receipt,  ///< `token`: a SUBSCRIPTION has stored that its event is finished.
  /// `token` is the call's id; `member.id`, `body`, `rule`, `timeout_ms`,
  /// `keeps`, `is_operation`. Waits.
  call,
  follow, ///< `token` is the call's id. Waits.
  cancel, ///< `token` is the call's id.
  kept,   ///< Answers the kept call.
  forget, ///< Removes the kept call.
  end,    ///< The Group is being deleted: removes members and kept call.
  // Nodes before protocol version 4 refuse these, and their askers go on:
  /// As `renew`. The session's node hears nothing of the client. With
  /// `timeout_ms`, it has lost the connection, and that is the member's grace.
  miss,
  /// `token` names a Subscription whose window is full; `has_own_window`. Waits
  /// until a member could take more. Answers in `after` how many open attempts
  /// should not count towards the window.
  room,
  rest, ///< Takes no calls for a while. Waits until the open ones have ended.
};

struct group_request {
  group_verb verb = group_verb::members;
  std::string group = {}; ///< "namespace/name"
  std::string token = {};
  group_member member = {};
  std::string reason = {};
  std::string life = {};
  uint64_t after = 0;
  bool has_after = false;
  uint64_t fence = 0;
  int64_t wait_ms = 0;
  call_body body = {};
  call_rule rule = call_rule::one;
  int64_t timeout_ms = 0;
  bool keeps = false;
  bool is_operation = false;
  int32_t status = 0;
  event_batch reply = {};
  int64_t retry_after_ms = 0;
  bool wants_receipt = false;
  bool is_stopping = false;
  bool has_own_window = false;
};

struct group_answer {
  group_mark mark;
  std::string life;    ///< The run of the actor in which `after` counts.
  uint64_t after = 0;  ///< For the next `take`.
  int64_t held_ms = 0; ///< How long a `take` has waited at the GROUP.
  std::string reason;  ///< Set: the member that asked is gone.
  bool is_snapshot = false;
  std::vector<group_member> members; ///< All, or the one that asked.
  std::vector<roster_change> changes;
  std::vector<group_job> jobs;
  call_view call;
  call_body kept;
  uint64_t kept_number = 0; ///< Of the kept call; 0: there is none.
};

/// GROUP: members with leases, and their work. It also plays DISPATCHER, and
/// then fails with `no_responders` if no member has finished the attempt.
using group_actor = dispatcher_actor::extend<
  // Fails: not_leader (it does not run now, or does not exist), not_found,
  // no_responders, no_members, fenced, outcome_unknown, overloaded.
  caf::replies_to<atom::call, group_request>::with<group_answer>>;

/// Whether it does no harm to ask again if the first outcome is unknown.
constexpr bool is_repeatable(group_verb x) {
  return x != group_verb::call && x != group_verb::answer;
}

/// Why a call fails that finds no member.
failure nobody_takes(const group_request& call);

/// A random text that differs with each start of the process.
const std::string& this_run();

/// Progress extends a call or an event up to so many times its first deadline.
inline constexpr int64_t job_extensions_max = 10;

/// How long a planned stop or change of leader waits for open calls.
inline constexpr int64_t call_rest_ms_max = 500;

/// No request waits longer for news; its asker then asks again.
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

// These are stored, too: docs/storage-format.md.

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
