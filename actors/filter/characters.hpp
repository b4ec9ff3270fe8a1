// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>
#include <vector>

/// Texts as sequences of characters. All texts are UTF-8; other bytes give a
/// useless result, but do no harm. Pure.
namespace eventd::actors::cesql {

size_t count_characters(std::string_view text);

/// The first or the last `n` characters, or all if there are fewer.
std::string_view first_characters(std::string_view text, size_t n);
std::string_view last_characters(std::string_view text, size_t n);

/// Without what Unicode calls white space at both ends.
std::string_view trim_spaces(std::string_view text);

/// One character in upper or lower case. It is too short to allocate.
std::string change_case(std::string_view character, bool to_upper);

/// Prepares a pattern of LIKE: the pieces between its `%`.
std::vector<std::string> pieces_of(std::string_view pattern);

/// Its time is linear in the text, unless there is a `_` between two `%`.
/// @param steps_left pays for such a piece. At 0 the result means nothing.
bool is_like(std::string_view text, const std::vector<std::string>& pieces,
             size_t& steps_left);

} // namespace eventd::actors::cesql
