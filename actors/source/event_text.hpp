// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/source/plan.hpp"
#include "storage/state/source_rows.hpp"

/// The events of a source as records, and its position among them. Pure.
namespace eventd::actors {

using storage::position_header;

/// Makes records of the events, as a channel stores them.
/// @param overrides extensions that each event gets
/// @param position written into the last event, where only `position_in` finds
///   it: it is no attribute, and no subscriber gets it. Empty: none.
event_batch
to_batch(std::span<const source_event> events,
         std::span<const std::pair<std::string, std::string>> overrides,
         std::string_view position);

/// The position that the source with this uid has written into an event.
std::optional<std::string_view> position_in(const event_view& event,
                                            std::string_view uid);

/// Marks as text, and back; what cannot be read is left out.
std::string to_text(const source_marks& marks);
source_marks marks_of(std::string_view text);

/// Takes over what is new; an empty mark removes its name.
void update(source_marks& marks, const source_marks& news);

} // namespace eventd::actors
