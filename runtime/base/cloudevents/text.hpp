// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <memory_resource>
#include <string_view>

#include "storage/model/ascii.hpp"

/// Small things about characters that all parts of this folder need.
namespace eventd::runtime::cloudevents {

/// Memory for decoded values of one request; given back all at once. What it
/// hands out stays where it is. Bounded by the request: decoding never makes
/// a text longer.
class arena {
public:
  arena() = default;
  arena(const arena&) = delete;
  arena& operator=(const arena&) = delete;

  char* take(size_t bytes) {
    return static_cast<char*>(memory_.allocate(std::max<size_t>(bytes, 1), 1));
  }

private:
  std::array<std::byte, 2048> first_;
  std::pmr::monotonic_buffer_resource memory_{first_.data(), first_.size()};
};

using ascii::is_digit;

constexpr bool is_alpha(char c) {
  return ascii::lower(c) >= 'a' && ascii::lower(c) <= 'z';
}

/// The ASCII letters and digits, and some marks. A test costs one lookup.
class char_set {
public:
  constexpr explicit char_set(std::string_view marks) {
    for (char c = '0'; c <= 'z'; ++c)
      table_[static_cast<unsigned char>(c)] = is_digit(c) || is_alpha(c);
    for (auto c : marks)
      table_[static_cast<unsigned char>(c)] = true;
  }

  constexpr bool has(char c) const {
    return table_[static_cast<unsigned char>(c)];
  }

  constexpr bool has_all(std::string_view text) const {
    return std::ranges::all_of(text, [this](char c) { return has(c); });
  }

private:
  std::array<bool, 256> table_{};
};

/// The characters of a token in HTTP (RFC 9110 5.6.2).
inline constexpr char_set token_chars{"!#$%&'*+-.^_`|~"};

/// The value of a hexadecimal digit, or -1.
constexpr int hex_value(char c) {
  if (is_digit(c))
    return c - '0';
  c = ascii::lower(c);
  return c >= 'a' && c <= 'f' ? c - 'a' + 10 : -1;
}

/// Whether `x` begins with `lowered` if case is ignored.
constexpr bool starts_with_lowered(std::string_view x,
                                   std::string_view lowered) {
  return x.size() >= lowered.size()
         && ascii::iequals(x.substr(0, lowered.size()), lowered);
}

/// Without the spaces and tabs around it.
constexpr std::string_view trimmed(std::string_view x) {
  auto is_space = [](char c) { return c == ' ' || c == '\t'; };
  while (!x.empty() && is_space(x.front()))
    x.remove_prefix(1);
  while (!x.empty() && is_space(x.back()))
    x.remove_suffix(1);
  return x;
}

/// `x` in lower case, in `memory` where that differs.
std::string_view lowered(std::string_view x, arena& memory);

/// True where an HTTP field value may hold `x`: no control character.
bool is_field_value(std::string_view x);

} // namespace eventd::runtime::cloudevents
