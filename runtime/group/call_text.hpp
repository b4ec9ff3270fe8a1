// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string>

#include "actors/protocol/groups.hpp"
#include "runtime/cloudevents/json_writer.hpp"

/// Calls as callers write and see them: the same over HTTP and WebSocket. Pure.
namespace eventd::runtime {

inline constexpr int64_t call_ms_default = 5'000;
inline constexpr int64_t operation_ms_default = 60'000;
inline constexpr int64_t call_ms_max = 300'000;

/// "all", "quorum" or "any".
/// @errors `ec::invalid_request`
result<actors::call_rule> parse_rule(std::string_view word);

/// Sets `timeout_ms` and `is_operation` by the header `Prefer` (RFC 7240).
/// @errors `ec::invalid_request`: a `wait` out of range
result<void> read_preferences(std::string_view prefer,
                              actors::group_request& x);

/// Turns a caller's JSON into UTF-8 without a byte-order mark.
/// @errors `ec::invalid_request`: its type says JSON, and it is not
result<void> decode_json_body(actors::call_body& x);

/// Adds a body under `name`: as it is if it is JSON, or else with `contentType`
/// as a string, or under `name` + "Base64".
void write_body(cloudevents::json_object_writer& out, const std::string& name,
                const actors::call_body& x);

/// What a caller is answered.
struct call_outcome {
  unsigned status = 200;
  actors::call_body body;
  std::string member = {}; ///< Of a call to one.
  bool is_problem = false; ///< The body is an error of eventd.
};

/// @pre it has ended
call_outcome outcome_of(const actors::call_view& x);

/// The id of an operation, which leads to its group.
std::string operation_id(std::string_view group, const actors::call_view& x);

std::string operation_json(std::string_view group, const actors::call_view& x);

} // namespace eventd::runtime
