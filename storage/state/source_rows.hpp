// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>

#include "storage/state/command.hpp"

/// The positions that sources store with their events. A shard copies each one
/// into a cursor row when it applies the entry, so the position stays when
/// retention removes the events. Pure.
namespace eventd::storage {

/// The header field of an event that holds a position. Its value is the uid of
/// the source, a space, and bytes that only the source reads.
inline constexpr std::string_view position_header = "eventd-source";

/// Returns the name of the row with the newest position of this source.
std::string position_row(std::string_view uid);

/// Marks an entry of events as one that has positions.
/// @pre `entry` begins with an `events_header`
void flag_positions(std::string& entry);

/// Returns the rows for the positions in an entry of events, oldest first.
/// Returns none, and reads no event, if the entry is not marked.
put_cursors positions_in(std::string_view entry);

} // namespace eventd::storage
