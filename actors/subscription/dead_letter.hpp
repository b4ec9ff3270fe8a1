// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "actors/base/protocol/inquiry.hpp"
#include "actors/base/protocol/messages.hpp"
#include "actors/subscription/delivery_step.hpp"

/// Says why an event is dead-lettered. Pure; any thread; never blocks.
namespace eventd::actors {

/// Begins the error of an attempt that a member has postponed.
inline constexpr std::string_view postponed_error = "postponed";

/// Stands for the status of an answer whose reply cannot be taken. "Bad
/// gateway", as Knative's broker has it: a 2xx would not tell that anything
/// failed.
inline constexpr int32_t bad_reply_code = 502;

/// The `knativeerror…` extensions of an event whose last attempt went to `url`
/// and ended with `outcome`. No answer counts as 500 and a reply that cannot be
/// taken as 502; their data is the dispatcher's own words.
error_extensions make_error_extensions(std::string url,
                                       const delivery_outcome& outcome);

/// Returns the `knativeerror…` and `eventddead…` attributes that a dead letter
/// gets, and none on the other legs. It leaves out a value that a header cannot
/// hold.
header_list extra_attributes_of(const delivery_request& request);

/// What a person reads about a failed attempt: "503 from URL", or the words
/// why there was no answer; at most `limits::given_up_reason_bytes_max` bytes.
std::string describe(std::string_view url, const delivery_outcome& outcome);

/// Sets the id, the source and the type, each cut like `describe`.
void name_event(failed_event& x, const event_view& event);

/// Adds an attempt that went to `url`, and has failed.
void add_failure(failed_event& x, std::string_view url,
                 const delivery_outcome& outcome, int64_t wall_ms);

/// Returns what a cursor keeps of the failures of an event that waits. It has
/// no run if no attempt has failed.
failed_event failure_in_cursor(log_offset offset, const tracked_event& event);

/// Whether the error must stay out of the log. That of a transform may quote
/// the event, and that of a redirect a secret path.
bool has_private_error(const delivery_outcome& outcome);

/// Like `describe`, but without a private error.
std::string describe_for_log(std::string_view url,
                             const delivery_outcome& outcome);

/// Whether a channel refused the event because it goes round in a loop. Another
/// attempt would be refused, too.
bool ends_loop(const delivery_outcome& outcome);

} // namespace eventd::actors
