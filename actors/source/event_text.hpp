// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "actors/source/plan.hpp"
#include "storage/state/source_rows.hpp"

/// Encodes the events and the position of a source as records. Pure.
namespace eventd::actors {

using storage::position_header;

/// Encodes the events as a channel stores them.
/// @param overrides extensions that each event gets
/// @param position goes into the last event, unless it is empty. It is not an
///   attribute, so no subscriber gets it. `position_in` reads it.
event_batch
to_batch(std::span<const source_event> events,
         std::span<const std::pair<std::string, std::string>> overrides,
         std::string_view position);

/// Returns the position that the source with this uid has written into an
/// event.
std::optional<std::string_view> position_in(const event_view& event,
                                            std::string_view uid);

/// Encode and decode marks. `marks_of` leaves out what it cannot read.
std::string to_text(const source_marks& marks);
source_marks marks_of(std::string_view text);

/// Applies the new marks. An empty value removes the mark.
void update(source_marks& marks, const source_marks& changes);

} // namespace eventd::actors
