// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>

#include "actors/base/protocol/groups.hpp"
#include "runtime/base/cloudevents/json_writer.hpp"

/// The JSON of calls, which is the same in all protocols. Pure.
namespace eventd::runtime {

inline constexpr int64_t call_ms_default = 5'000;
inline constexpr int64_t operation_ms_default = 60'000;
inline constexpr int64_t call_ms_max = 300'000;

/// Parses "all", "quorum" or "any".
/// @errors `ec::invalid_request`
result<actors::call_rule> parse_rule(std::string_view word);

/// @errors `ec::invalid_request` if a method cannot have this name
result<void> check_method(std::string_view name);

/// Turns a caller's JSON into UTF-8 without a byte-order mark.
/// @errors `ec::invalid_request` if its type says JSON but its bytes are not
result<void> decode_json_body(actors::call_body& body);

/// Adds a body under `name`. JSON is added as it is. Other text becomes a
/// string, and binary data goes under `name` + "Base64". Both get a
/// `contentType`.
void write_body(cloudevents::json_object_writer& out, std::string_view name,
                const actors::call_body& body);

/// The answer that a caller gets.
struct call_outcome {
  unsigned status = 200;
  actors::call_body body;
  std::string member = {}; ///< Who answered, if only one was called.
  bool is_problem = false; ///< The body is an error of eventd.
};

/// @pre the call has ended
call_outcome outcome_of(actors::call_view call);

/// Returns the id of an operation. It includes the name of the group.
std::string operation_id(std::string_view group, const actors::call_view& call);

std::string operation_json(std::string_view group,
                           const actors::call_view& call);

} // namespace eventd::runtime
