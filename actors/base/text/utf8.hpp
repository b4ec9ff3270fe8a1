// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>

/// Checks that bytes are valid text. Pure; any thread; never blocks.
namespace eventd::actors {

/// True if `x` is well-formed UTF-8: no overlong form, no surrogate.
bool is_utf8(std::string_view x);

/// True if `x` may be the value of a String in the type system of CloudEvents
/// 1.0.2: it has no control character (C0, DEL, C1) and no noncharacter.
/// @pre `is_utf8(x)`
bool is_clean_string(std::string_view x);

/// Makes text from outside, such as a file name, fit for JSON. If it is not
/// UTF-8, all its bytes above ASCII become question marks.
std::string readable(std::string text);

/// Cuts the middle out of a text that has more than `bytes_max`, and marks the
/// gap. An error says what failed at its start, and a traceback at its end. It
/// splits no character of UTF-8.
/// @pre `bytes_max` is at least 32
std::string start_and_end(std::string_view text, size_t bytes_max);

/// Makes text from outside fit for an attribute. It becomes `readable` and
/// clean, and is cut after 1 KiB, because attributes are delivered as headers.
std::string attribute_text(std::string_view text);

} // namespace eventd::actors
