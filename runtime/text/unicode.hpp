// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "actors/text/utf8.hpp"
#include "storage/model/error.hpp"

/// Text from files and bodies. Pure; any thread; never blocks.
namespace eventd::runtime {

using actors::is_utf8;

/// How many bytes from the front of `x` are one UTF-8 character; 0 for none.
size_t character_bytes(std::string_view x);

/// A failure at a place of `text`: the detail begins with "line L, column C",
/// and `field` is "L:C". Both count from 1, columns in bytes.
failure failure_at(std::string_view text, size_t position,
                   const std::string& what);

/// Turns JSON, YAML or NDJSON into UTF-8 without a byte-order mark, as editors
/// and shells save it: in UTF-8, or in UTF-16 with a mark or an ASCII character
/// in front. Every reader of such a text calls this first. Line ends stay.
/// @returns a view into `bytes` where that is UTF-8 already, else into
///   `memory`, which then takes at most half as much again.
/// @errors `ec::invalid_request`, as by `failure_at`: neither of the two
result<std::string_view> decoded(std::string_view bytes, std::string& memory);

/// Replaces each CR that no LF follows by an LF. YAML and PEM allow such line
/// ends, but yaml-cpp and OpenSSL do not know them.
std::string with_line_feeds(std::string_view text);

/// `decoded` and `with_line_feeds`, for a text in which lines have a meaning.
result<std::string> decoded_lines(std::string_view bytes);

} // namespace eventd::runtime
