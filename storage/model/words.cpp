// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/model/words.hpp"

#include <algorithm>
#include <charconv>

#include "storage/model/ascii.hpp"

namespace eventd {

namespace {

bool is_alphanumeric(char c) {
  return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9');
}

/// Whether it is a label, of any length.
bool is_part(std::string_view x) {
  return !x.empty() && is_alphanumeric(x.front()) && is_alphanumeric(x.back())
         && std::all_of(x.begin(), x.end(),
                        [](char c) { return is_alphanumeric(c) || c == '-'; });
}

} // namespace

bool is_label(std::string_view x) {
  return x.size() <= 63 && is_part(x);
}

bool is_subdomain(std::string_view x) {
  if (x.size() > 253)
    return false;
  for (;;) {
    auto dot = std::min(x.find('.'), x.size());
    // Kubernetes does not limit the length of the labels in a subdomain.
    if (!is_part(x.substr(0, dot)))
      return false;
    if (dot == x.size())
      return true;
    x.remove_prefix(dot + 1);
  }
}

std::optional<uint64_t> parse_number(std::string_view text) {
  uint64_t x = 0;
  const auto* end = text.data() + text.size();
  auto [stop, error] = std::from_chars(text.data(), end, x);
  if (error != std::errc{} || stop != end)
    return std::nullopt;
  return x;
}

std::optional<uint64_t> parse_size(std::string_view text) {
  auto end = std::min(text.find_first_not_of("0123456789"), text.size());
  auto number = parse_number(text.substr(0, end));
  auto unit = text.substr(end);
  if (unit.starts_with(' '))
    unit.remove_prefix(1);
  if (unit.ends_with('B'))
    unit.remove_suffix(1);
  auto is_binary = unit.ends_with('i');
  if (is_binary)
    unit.remove_suffix(1);
  constexpr std::string_view letters = "kmgt";
  auto power = unit.size() == 1 ? letters.find(ascii::lower(unit.front()))
                                : letters.npos;
  if (!number || power == letters.npos)
    return std::nullopt;
  uint64_t bytes = *number;
  for (size_t i = 0; i <= power; ++i) {
    uint64_t step = is_binary ? 1'024 : 1'000;
    if (bytes > UINT64_MAX / step)
      return std::nullopt;
    bytes *= step;
  }
  return bytes;
}

} // namespace eventd
