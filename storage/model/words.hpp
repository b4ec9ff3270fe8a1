// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>

/// Reads names and numbers in manifests, URLs and command lines. Pure.
namespace eventd {

/// Whether it is a DNS-1123 label, like the name of a namespace or channel: 1
/// to 63 of a-z, 0-9 and '-', with no '-' at either end.
bool is_label(std::string_view x);

/// Whether it is a DNS-1123 subdomain: labels of any length joined by '.', with
/// at most 253 characters in all.
bool is_subdomain(std::string_view x);

/// The rule of `is_label`, for error messages.
inline constexpr std::string_view label_rule
  = "must be 1 to 63 lower case letters, digits or '-', and begin and end "
    "with a letter or digit";

/// Returns the text before the first `mark`, and removes both from `rest`. If
/// there is no mark, it takes everything.
constexpr std::string_view take_word(std::string_view& rest, char mark = ' ') {
  auto word = rest.substr(0, rest.find(mark));
  rest.remove_prefix(std::min(word.size() + 1, rest.size()));
  return word;
}

/// Reads a whole number in digits. Returns none if it has a sign or a space, or
/// does not fit 64 bits.
std::optional<uint64_t> parse_number(std::string_view text);

/// Reads a number with a unit. "10Gi" and "10 GiB" are 10737418240, and "500k"
/// is 500000. Returns none for any other form, or if it does not fit 64 bits.
std::optional<uint64_t> parse_size(std::string_view text);

} // namespace eventd
