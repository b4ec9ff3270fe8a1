// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string_view>

/// A note is a private header of a `delivery_request` or a `delivery_outcome`.
/// It never reaches a server or a log. Older nodes pass it on unread.
namespace eventd::actors {

inline constexpr std::string_view note_prefix = "eventd-note-";

/// In a request: the event only wraps the result of a transform, so a server
/// gets just its data. The value is the error with which a channel refuses it.
inline constexpr std::string_view plain_result_note = "eventd-note-plain";

/// In a request: the sender also wants a 2xx answer that is no event.
inline constexpr std::string_view any_answer_note = "eventd-note-any-answer";

/// In a request: the lineage of this reply already names its cause.
inline constexpr std::string_view has_cause_note = "eventd-note-has-cause";

/// In a request: a transform must return its result, and not send it on.
inline constexpr std::string_view hold_note = "eventd-note-hold";

/// In a request with several events: the headers of one event end here.
inline constexpr std::string_view end_of_event_note = "eventd-note-end";

/// In an outcome: the result was held, and the value says where it must go.
inline constexpr std::string_view held_note = "eventd-note-held";

/// In an outcome: `body` is the whole of such an answer, and the value is its
/// content type. If `body` is empty, `reply_error` says why.
inline constexpr std::string_view plain_answer_note = "eventd-note-answer";

/// In an outcome: a channel has dropped the event as a duplicate.
inline constexpr std::string_view duplicate_note = "eventd-note-duplicate";

/// The type of an event that wraps plain data for a transform, or from one.
inline constexpr std::string_view plain_type = "dev.eventd.transform.plain";

} // namespace eventd::actors
