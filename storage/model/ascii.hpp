// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

/// Case and digits as protocols define them. No locale applies, and bytes
/// outside ASCII stay as they are.
namespace eventd::ascii {

constexpr bool is_digit(char c) {
  return c >= '0' && c <= '9';
}

constexpr char lower(char c) {
  return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
}

constexpr char upper(char c) {
  return c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
}

inline std::string lower(std::string_view text) {
  std::string out{text};
  for (auto& c : out)
    c = lower(c);
  return out;
}

inline std::string upper(std::string_view text) {
  std::string out{text};
  for (auto& c : out)
    c = upper(c);
  return out;
}

/// Whether the texts are equal if case is ignored.
constexpr bool iequals(std::string_view x, std::string_view y) {
  auto is_same = [](char a, char b) { return a == b || lower(a) == lower(b); };
  return x.size() == y.size()
         && (x == y || std::equal(x.begin(), x.end(), y.begin(), is_same));
}

/// Whether `text` ends with `end` if case is ignored.
constexpr bool iends_with(std::string_view text, std::string_view end) {
  return text.size() >= end.size()
         && iequals(text.substr(text.size() - end.size()), end);
}

enum class hex_case : uint8_t { lower, upper };

/// Appends the two hex digits of a byte.
inline void append_hex(std::string& out, unsigned char byte,
                       hex_case letters = hex_case::lower) {
  std::string_view digits
    = letters == hex_case::lower ? "0123456789abcdef" : "0123456789ABCDEF";
  out += digits[byte >> 4U];
  out += digits[byte & 0xfU];
}

/// Two hex digits for each byte of a range of `char` or `unsigned char`.
template <class Bytes>
std::string hex(const Bytes& bytes, hex_case letters = hex_case::lower) {
  std::string out;
  for (auto byte : bytes)
    append_hex(out, static_cast<unsigned char>(byte), letters);
  return out;
}

} // namespace eventd::ascii
