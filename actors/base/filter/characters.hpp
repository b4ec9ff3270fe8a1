// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>
#include <vector>

/// Treats texts as sequences of characters. All texts should be UTF-8. Other
/// bytes give a useless result, but do no harm. Pure.
namespace eventd::actors::cesql {

size_t count_characters(std::string_view text);

/// These return the first or the last `n` characters, or all if there are
/// fewer.
std::string_view first_characters(std::string_view text, size_t n);
std::string_view last_characters(std::string_view text, size_t n);

/// Removes Unicode white space from both ends.
std::string_view trim_spaces(std::string_view text);

/// Returns one character in upper or lower case. The result is so short that it
/// needs no allocation.
std::string change_case(std::string_view character, bool to_upper);

/// Splits a pattern of LIKE at each `%`.
std::vector<std::string> pieces_of(std::string_view pattern);

/// Whether the text matches the pattern. This takes linear time, unless a piece
/// between two `%` contains a `_`.
/// @param steps_left is reduced by the work for such a piece. If it reaches 0,
///   the result means nothing.
bool is_like(std::string_view text, const std::vector<std::string>& pieces,
             size_t& steps_left);

} // namespace eventd::actors::cesql
