// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <boost/system/result.hpp>

#include "storage/model/units.hpp"

namespace eventd {

/// Everything that can go wrong in eventd, from the disk to the exit code.
/// Users read the comments below in docs/reference/errors.md.
enum class ec : uint8_t {
  none,
  invalid_event,       ///< The event is not a valid CloudEvent.
  invalid_request,     ///< A parameter or header is not valid.
  invalid_resource,    ///< The manifest breaks a rule of its kind.
  immutable_field,     ///< This field cannot be changed.
  unsupported_media,   ///< The content type or encoding is not supported.
  payload_too_large,   ///< The body, batch or line exceeds its limit.
  not_found,           ///< There is no such channel, object or route.
  method_not_allowed,  ///< The route does not take this method.
  already_exists,      ///< An object with this name exists already.
  conflict,            ///< The request does not fit the current state.
  offset_trimmed,      ///< The event is gone. The log begins at `earliest`.
  offset_out_of_range, ///< The offset is beyond the end, which is `offset`.
  epoch_mismatch,      ///< The channel was created again, or restored.
  not_leader,          ///< The shard has no leader, or its leader has changed.
  overloaded,          ///< A limit is reached. Wait, and try again.
  timeout,             ///< Time ran out. The request may have taken effect.
  shutting_down,       ///< The node is stopping.
  no_space,            ///< The disk, or a namespace's quota, is full.
  corrupt_record,      ///< A stored event is damaged, and is not served.
  corrupt_store,       ///< A file of the database is damaged.
  format_too_new,      ///< A newer version of eventd has written the data.
  data_dir_in_use,     ///< Another process uses the data directory.
  address_in_use,      ///< eventd cannot listen on this address.
  invalid_config,      ///< A flag, variable or configuration file is wrong.
  io_error,            ///< The operating system refused a read or write.
  raft_failed,         ///< The replication of a shard has failed.
  unreachable,         ///< Another node or server does not answer.
  actor_died,          ///< A part of eventd stopped before it answered.
  loop_detected,       ///< The event goes round in a loop.
  internal,            ///< eventd has a bug. Please report it.
  // Nodes send each other these numbers, so new ones are added here.
  no_responders,    ///< No member of the group can take the call.
  no_members,       ///< A call to all has found no member to take it.
  reply_timeout,    ///< The deadline of the call has passed.
  handler_error,    ///< The member that was called has failed.
  outcome_unknown,  ///< The call may or may not have been carried out.
  fenced,           ///< The delivery or call is not this member's any more.
  unauthorized,     ///< The caller has no valid token or certificate.
  forbidden,        ///< No role allows it, or the target is not allowed.
  condition_failed, ///< A conflicting event has come since. It is at `offset`.
  id_reused, ///< Another event has this source and id. It is at `offset`.
  // These never leave the node: see `public_code`.
  not_ready = 128, ///< The node or actor is starting, stopping or behind.
  not_attached,    ///< The queue does not know the receiver. Attach again.
  peer_too_old,    ///< Another node may not know this request.
  too_many,        ///< There may be no more queues or consumers.
};

/// Returns the code that clients and other nodes see, which is one of the table
/// below. Released programs know only those.
constexpr ec public_code(ec code) {
  switch (code) {
  case ec::not_ready:
  case ec::not_attached:
  case ec::peer_too_old:
    return ec::not_leader;
  case ec::too_many:
    return ec::payload_too_large;
  default:
    return code;
  }
}

struct error_row {
  ec code;
  std::string_view name; ///< As in problem+json `type` and in metrics.
  bool retryable;        ///< The same call may succeed later.
};

inline constexpr auto error_table = std::to_array<error_row>({
  {ec::none, "none", false},
  {ec::invalid_event, "invalid_event", false},
  {ec::invalid_request, "invalid_request", false},
  {ec::invalid_resource, "invalid_resource", false},
  {ec::immutable_field, "immutable_field", false},
  {ec::unsupported_media, "unsupported_media", false},
  {ec::payload_too_large, "payload_too_large", false},
  {ec::not_found, "not_found", false},
  {ec::method_not_allowed, "method_not_allowed", false},
  {ec::already_exists, "already_exists", false},
  {ec::conflict, "conflict", false},
  {ec::offset_trimmed, "offset_trimmed", false},
  {ec::offset_out_of_range, "offset_out_of_range", false},
  {ec::epoch_mismatch, "epoch_mismatch", false},
  {ec::not_leader, "not_leader", true},
  {ec::overloaded, "overloaded", true},
  {ec::timeout, "timeout", true},
  {ec::shutting_down, "shutting_down", true},
  {ec::no_space, "no_space", true},
  {ec::corrupt_record, "corrupt_record", false},
  {ec::corrupt_store, "corrupt_store", false},
  {ec::format_too_new, "format_too_new", false},
  {ec::data_dir_in_use, "data_dir_in_use", false},
  {ec::address_in_use, "address_in_use", false},
  {ec::invalid_config, "invalid_config", false},
  {ec::io_error, "io_error", false},
  {ec::raft_failed, "raft_failed", false},
  {ec::unreachable, "unreachable", true},
  {ec::actor_died, "actor_died", true},
  {ec::loop_detected, "loop_detected", false},
  {ec::internal, "internal", false},
  {ec::no_responders, "no-responders", true},
  {ec::no_members, "no-members", true},
  {ec::reply_timeout, "reply-timeout", false},
  {ec::handler_error, "handler-error", false},
  {ec::outcome_unknown, "outcome-unknown", false},
  {ec::fenced, "fenced", false},
  {ec::unauthorized, "unauthorized", false},
  {ec::forbidden, "forbidden", false},
  {ec::condition_failed, "condition_failed", false},
  {ec::id_reused, "id_reused", false},
});

constexpr bool table_is_in_enum_order() {
  for (size_t i = 0; i < error_table.size(); ++i)
    if (static_cast<size_t>(error_table[i].code) != i)
      return false;
  return error_table.size() == static_cast<size_t>(ec::id_reused) + 1;
}
static_assert(table_is_in_enum_order());

/// The stable name of `code`, as users see it.
constexpr std::string_view name_of(ec code) {
  return error_table[static_cast<size_t>(public_code(code))].name;
}

/// What is damaged on the disk, in words that another node understands.
struct damaged_place {
  shard_id shard;     ///< Of `index` only.
  raft_index index;   ///< A log record; 0: a row of `idx` instead.
  channel_id channel; ///< Of the row; else as the row says, or 0: not known.
  log_offset first;   ///< An offset that the row holds, or is to hold.
  uint32_t count = 0; ///< Events in the record as its row says; 0: not known.

  friend bool operator==(const damaged_place&, const damaged_place&) = default;
};

/// Marks a word as the `reason` of a failure.
struct because {
  std::string reason;
};

/// An error with what a person needs to mend it.
struct failure {
  ec code = ec::internal;
  /// The number with which an engine's server has refused a request: a status
  /// of HTTP, or a code of AMQP or JetStream. Otherwise 0. Only drivers see it.
  uint16_t server_code = 0;
  /// If the request names no partition of the channel: how many there are.
  uint32_t partitions = 0;
  std::string detail = {}; ///< One sentence: what was wrong, and where.
  std::string field = {};  ///< The attribute, header or path, where it applies.
  /// A word that code compares, or that a condition shows: "SecretNotFound".
  std::string reason = {};
  std::optional<uint64_t> offset = {}; ///< Earliest, end or damaged offset.
  std::optional<damaged_place> damage = {}; ///< Another node may have it whole.

  failure() = default;
  failure(ec c) : code(c) {}
  failure(ec c, std::string text, std::string where = {})
    : code(c), detail(std::move(text)), field(std::move(where)) {}
  failure(ec c, std::string text, because why)
    : code(c), detail(std::move(text)), reason(std::move(why.reason)) {}
  failure(ec c, std::string text, uint64_t at)
    : code(c), detail(std::move(text)), offset(at) {}

  /// Clients and other nodes have only one place for the two.
  const std::string& reason_or_field() const {
    return reason.empty() ? field : reason;
  }

  friend bool operator==(const failure& x, ec code) { return x.code == code; }
};

/// Whether the same call may succeed later.
inline bool is_retryable(const failure& x) {
  return error_table[static_cast<size_t>(public_code(x.code))].retryable;
}

/// Whether nobody could take the request just now, so it is safe to repeat.
/// Another node reports all such causes as `ec::not_leader`.
constexpr bool is_unavailable(ec code) {
  return public_code(code) == ec::not_leader;
}

inline bool is_unavailable(const failure& x) {
  return is_unavailable(x.code);
}

/// What a function that can fail answers: a `T`, or a `failure`.
template <class T>
using result = boost::system::result<T, failure>;

/// Called by `result::value()` on a failure; never returns.
[[noreturn]] void throw_exception_from_error(const failure& what,
                                             const boost::source_location& at);

} // namespace eventd
