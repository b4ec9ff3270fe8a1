// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/text/quantity.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>

namespace eventd::actors {

namespace {

constexpr std::string_view binary_units = "KMGTPE";

/// Returns the power of ten that a suffix such as "k" or "e3" stands for.
std::optional<int> power_of_ten(std::string_view suffix) {
  if (suffix.empty())
    return 0;
  if (suffix.size() == 1) {
    auto at = std::string_view{"num kMGTPE"}.find(suffix[0]);
    if (at == suffix.npos || suffix[0] == ' ')
      return {};
    return 3 * (static_cast<int>(at) - 3);
  }
  if (suffix[0] != 'e' && suffix[0] != 'E')
    return {};
  suffix.remove_prefix(suffix[1] == '+' ? 2 : 1);
  int8_t power = 0;
  auto [end, problem] = std::from_chars(suffix.begin(), suffix.end(), power);
  if (problem != std::errc{} || end != suffix.end())
    return {};
  return power;
}

} // namespace

std::optional<uint64_t> parse_quantity(std::string_view text) {
  constexpr size_t text_bytes_max = 64; // So that the digits fit.
  if (text.starts_with('+'))
    text.remove_prefix(1);
  auto number = text.substr(0, text.find_first_not_of("0123456789."));
  auto suffix = text.substr(number.size());
  auto point = number.find('.');
  if (number.empty() || number == "." || point != number.rfind('.')
      || text.size() > text_bytes_max)
    return {};
  long double amount = 0;
  for (auto c : number)
    if (c != '.')
      amount = amount * 10 + (c - '0');
  auto power = power_of_ten(suffix);
  if (suffix.size() == 2 && suffix[1] == 'i')
    if (auto at = binary_units.find(suffix[0]); at != suffix.npos) {
      amount = std::ldexp(amount, 10 * static_cast<int>(at + 1));
      power = 0;
    }
  if (!power)
    return {};
  if (point != number.npos)
    *power -= static_cast<int>(number.size() - point - 1);
  // A power below 1 is not exact, and would round a whole number up.
  auto factor = std::pow(10.0L, std::abs(*power));
  amount = *power < 0 ? amount / factor : amount * factor;
  return static_cast<uint64_t>(
    std::min<long double>(std::ceil(amount), INT64_MAX));
}

std::string quantity_of(uint64_t bytes) {
  size_t unit = 0;
  for (; unit < binary_units.size() && bytes > 0; ++unit) {
    if (bytes % 1'024 != 0 && bytes < (1U << 20))
      break;
    bytes = bytes / 1'024 + (bytes % 1'024 != 0 ? 1 : 0);
  }
  auto text = std::to_string(bytes);
  return unit == 0 ? text : text + binary_units[unit - 1] + 'i';
}

} // namespace eventd::actors
