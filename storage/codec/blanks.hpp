// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "storage/codec/entry.hpp"
#include "storage/model/erased_set.hpp"

/// Overwrites erased events in a log entry with zeros. The entry keeps its
/// size, so no row of `idx` changes, and compression takes the zeros away.
namespace eventd::storage {

/// Returns the record without the bytes of these events, or none if it has no
/// such bytes or is damaged.
/// @param header of the record's events
std::optional<std::string> blank_erased(std::string_view record,
                                        const events_header& header,
                                        const erased_set& erased);

/// Returns how many events of an entry's payload are blank.
uint32_t count_blanks(std::string_view payload, const events_header& header);

} // namespace eventd::storage
