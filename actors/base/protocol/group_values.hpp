// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "actors/base/protocol/interfaces.hpp"

/// Members, jobs and calls, as the messages of a GROUP carry them.
namespace eventd::actors {

/// The body of a call, of its progress, or of its answer.
struct call_body {
  std::string type; ///< Content-Type; may be empty.
  std::string bytes;
  std::string method = {}; ///< Only a call can name one.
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
  uint32_t credit = 0;      ///< Events that it works on at a time.
  uint32_t calls = 0;       ///< The same for calls.
  bool is_session = false;  ///< Jobs are fetched for it, and not posted.
  bool polls = false;       ///< It is a session that fetches them over HTTP.
  std::string instance;     ///< Tells the processes of a poller's id apart.
  bool is_draining = false; ///< It leaves when its jobs have ended.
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
  bool has_connection() const { return is_session && !polls; }
  bool takes_calls() const { return calls > 0 && !is_draining; }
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
  std::shared_ptr<const call_body> call; ///< Its members share it. May be null.
  bool is_kept = false; ///< It is the kept call, and no caller waits for it.
  uint64_t kept = 0;    ///< Its number, if the group keeps it.
  // Of an event:
  event_batch event;
  delivery_origin origin; ///< A call to the holder has its `fence`, too.
  error_extensions error; ///< Its code is 0 unless it is a dead letter.

  const call_body& body() const {
    static const call_body empty;
    return call ? *call : empty;
  }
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

// These are stored, too: docs/internals/storage-format.md.

void each_field(auto& f, call_body& x) {
  f("type", x.type);
  f("bytes", x.bytes);
  f("method", x.method);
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
  f("polls", x.polls);
  f("instance", x.instance);
  f("draining", x.is_draining);
}

void each_field(auto& f, group_mark& x) {
  f("revision", x.revision);
  f("holder", x.holder);
  f("fence", x.fence);
}

} // namespace eventd::actors
