// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

/// Helpers with which sources read their objects and their marks. Pure.
namespace eventd::actors {

/// Whether the text has 1 to `bytes_max` bytes, and only ASCII letters, digits
/// and the characters in `others`.
inline bool is_alnum_or(std::string_view text, std::string_view others,
                        size_t bytes_max = SIZE_MAX) {
  auto is_allowed = [others](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z')
           || (c >= '0' && c <= '9') || others.find(c) != others.npos;
  };
  return !text.empty() && text.size() <= bytes_max
         && std::ranges::all_of(text, is_allowed);
}

/// Whether the text is 1 to `bytes_max` visible ASCII characters.
inline bool is_printable_word(std::string_view text, size_t bytes_max) {
  return !text.empty() && text.size() <= bytes_max
         && std::ranges::all_of(text,
                                [](char c) { return c > ' ' && c < 0x7f; });
}

/// Splits the text at each of the separators, and keeps empty parts.
inline std::vector<std::string_view> split_at(std::string_view text,
                                              std::string_view separators) {
  std::vector<std::string_view> parts;
  for (size_t at = 0; at != text.npos;) {
    auto end = text.find_first_of(separators, at);
    parts.push_back(text.substr(at, end - at));
    at = end == text.npos ? end : end + 1;
  }
  return parts;
}

inline std::string without_end_slashes(const std::string& url) {
  return url.substr(0, url.find_last_not_of('/') + 1);
}

/// Calls `f` with a reader for each element of the list at `key`.
/// @param from a `strict_reader`
template <class Reader, class F>
void for_each_object(Reader& from, std::string_view key, F f) {
  const auto* list = from.any(key);
  if (!list || !list->is_array())
    return;
  size_t i = 0;
  for (const auto& x : list->get_array())
    f(Reader::open(x, from.path_of(key) + '[' + std::to_string(i++) + ']',
                   from.problem()));
}

} // namespace eventd::actors
