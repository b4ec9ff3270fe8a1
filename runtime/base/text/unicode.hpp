// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "actors/base/text/utf8.hpp"
#include "storage/model/error.hpp"

/// Decodes text from files and bodies. Pure; any thread; never blocks.
namespace eventd::runtime {

using actors::is_utf8;

/// Returns the length of the UTF-8 character at the front of `x`, or 0 if there
/// is none.
size_t character_bytes(std::string_view x);

/// Returns a failure at a place of `text`. The detail begins with "line L,
/// column C", and `field` is "L:C". Both count from 1, and columns count bytes.
failure failure_at(std::string_view text, size_t position,
                   const std::string& what);

/// Says that a text ends at the front of `rest`, which does not fit the
/// charset.
std::string why_unfit(std::string_view rest, std::string_view charset);

/// Turns JSON, YAML or NDJSON into UTF-8 without a byte-order mark, as
/// charset.hpp describes. Every reader of such a text calls this first. It does
/// not change line ends.
/// @returns a view into `bytes` if that is UTF-8 already, and otherwise into
///   `memory`, which then needs at most 3 times their size
/// @errors `ec::invalid_request`, from `failure_at`: it has another encoding
result<std::string_view> decoded(std::string_view bytes, std::string& memory,
                                 std::string_view declared = {});

/// Replaces each CR that no LF follows by an LF. YAML and PEM allow such line
/// ends, but yaml-cpp and OpenSSL do not know them.
std::string with_line_feeds(std::string_view text);

/// Calls `decoded` and `with_line_feeds`, for a text in which lines matter.
result<std::string> decoded_lines(std::string_view bytes);

} // namespace eventd::runtime
