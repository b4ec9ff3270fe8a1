// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <caf/message.hpp>

/// A forwarded publish and its answer do not go through CAF's serialiser, which
/// writes and looks up the name of each type. All numbers are varints:
///
///     append:  [byte 0xf0][events][records, as a string][size of a request]...
///     results: [byte 0xf1]([first][stored][duplicates][has an offset])...
///
/// Since 0.15, the last number may be 2, and then a failure follows it.
/// Each list begins with its length. CAF begins a message with the byte 0.
/// Threads: any.
namespace eventd::actors {

/// Returns false, and appends nothing, if the message has no short form.
bool put_short_form(std::string& out, const caf::message& x, uint32_t version);

/// Returns nothing unless the bytes are exactly one short form.
std::optional<caf::message> read_short_form(std::string_view bytes);

} // namespace eventd::actors
