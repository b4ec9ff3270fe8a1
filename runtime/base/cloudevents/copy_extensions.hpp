// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "runtime/base/cloudevents/cloudevents.hpp"

/// Extensions that make the copy of an event equal its original, although it
/// travels as a line of JSON (decision 52). A publish applies them, and does
/// not store them. Pure; any thread.
namespace eventd::runtime::cloudevents {

/// The line breaks of JSON data, and the white space around it.
inline constexpr std::string_view spacing_extension = "eventdspacing";

/// A number that tells an event from an earlier one with its source and id.
inline constexpr std::string_view repeat_extension = "eventdrepeat";

/// Whether the server has set this attribute in a dead letter.
constexpr bool is_dead_letter_mark(std::string_view name) {
  return name == "eventddeadsubscription" || name == "eventddeadoffset"
         || name == "eventddeadpartition";
}

/// Whether a copy may bring this attribute, although its name is reserved.
constexpr bool travels_with_copy(std::string_view name) {
  return name == spacing_extension || name == repeat_extension
         || is_dead_letter_mark(name);
}

/// Returns JSON as it comes back from a line of NDJSON.
std::string json_from_line(std::string_view json);

/// Whether a line of NDJSON changes the white space in the event's data.
bool is_changed_by_json(const event_view& event);

/// Adds `spacing_extension`, if a line would change the event's data.
void add_spacing_extension(extra_attributes& out, const event_view& event);

/// Adds `repeat_extension` again, if the event was parsed with it.
void add_repeat_extension(extra_attributes& out, const event_view& event);

/// Appends the record of `event` as its extensions describe it. Each of them
/// may be empty. Data that was edited since it was read stays as it is.
/// @errors `ec::invalid_event`
result<void> write_copy(std::string& out, const event_view& event,
                        std::string_view spacing, std::string_view repeat);

} // namespace eventd::runtime::cloudevents
