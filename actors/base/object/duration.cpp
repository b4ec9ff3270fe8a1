// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/object/duration.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include "storage/model/ascii.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

constexpr int64_t second_ms = 1'000;
constexpr int64_t minute_ms = 60 * second_ms;
constexpr int64_t hour_ms = 60 * minute_ms;
constexpr int64_t day_ms = 24 * hour_ms;
constexpr int64_t duration_max_ms = 36'500 * day_ms;

failure refused(std::string_view text, std::string_view why) {
  return {ec::invalid_resource, "'" + std::string{text}
                                  + "' is not an ISO 8601 duration such as "
                                    "PT30S or P7D: "
                                  + std::string{why}};
}

/// One number with its letter, as in "90M" or "0.5S".
struct component {
  int64_t whole = 0;
  std::string_view fraction; ///< Digits after the point.
  char unit = 0;
};

/// Takes the next component off `rest`; an empty unit says that there is none.
component take_component(std::string_view& rest) {
  component taken;
  size_t i = 0;
  for (; i < rest.size() && ascii::is_digit(rest[i]); ++i)
    if (taken.whole <= duration_max_ms)
      taken.whole = taken.whole * 10 + (rest[i] - '0');
  if (i == 0)
    return {};
  if (i < rest.size() && (rest[i] == '.' || rest[i] == ',')) {
    auto begin = ++i;
    while (i < rest.size() && ascii::is_digit(rest[i]))
      ++i;
    taken.fraction = rest.substr(begin, i - begin);
    if (taken.fraction.empty())
      return {};
  }
  if (i == rest.size())
    return {};
  taken.unit = rest[i];
  rest.remove_prefix(i + 1);
  return taken;
}

/// The part of `unit_ms` that the digits after the point name, cut to ms.
int64_t fraction_of(std::string_view digits, int64_t unit_ms) {
  int64_t numerator = 0;
  int64_t denominator = 1;
  for (auto c : digits.substr(0, 9)) {
    numerator = numerator * 10 + (c - '0');
    denominator *= 10;
  }
  // At most 1e9 * 604 800 000, which fits 63 bits.
  return numerator * unit_ms / denominator;
}

/// The letters of one half (before or after the T) in their order, in ms.
using unit_row = std::pair<char, int64_t>;
constexpr std::array date_units{unit_row{'W', 7 * day_ms},
                                unit_row{'D', day_ms}};
constexpr std::array time_units{
  unit_row{'H', hour_ms}, unit_row{'M', minute_ms}, unit_row{'S', second_ms}};

/// Reads the components of one half and adds them up.
template <class Units>
result<int64_t> parse_half(std::string_view text, std::string_view half,
                           const Units& units) {
  int64_t total = 0;
  auto next = units.begin();
  while (!half.empty()) {
    auto part = take_component(half);
    if (part.unit == 0)
      return refused(text, "each number needs its letter");
    while (next != units.end() && next->first != part.unit)
      ++next;
    if (next == units.end())
      return refused(text, "the letter '" + std::string(1, part.unit)
                             + "' is not allowed here");
    if (part.whole > duration_max_ms / next->second)
      return refused(text, "it is longer than 36500 days");
    if (!part.fraction.empty() && !half.empty())
      return refused(text, "only the last number can have a fraction");
    total
      += part.whole * next->second + fraction_of(part.fraction, next->second);
    ++next;
  }
  return total;
}

/// @pre `text` begins with a P and goes on
result<int64_t> parse_iso(std::string_view text) {
  auto body = text.substr(1);
  auto t = body.find('T');
  auto date = body.substr(0, t);
  auto time = t == body.npos ? std::string_view{} : body.substr(t + 1);
  if (date.find_first_of("YM") != date.npos)
    return refused(text, "years and months have no fixed length; use days, "
                         "such as P180D. PT10M, with a T, is ten minutes");
  if (t != body.npos && time.empty())
    return refused(text, "the T must be followed by hours, minutes or seconds");
  if (date.find('W') != date.npos
      && (t != body.npos || date.find('D') != date.npos))
    return refused(text, "weeks cannot be combined with other units");
  if (date.find_first_of(".,") != date.npos && t != body.npos)
    return refused(text, "only the last number can have a fraction");
  auto days = parse_half(text, date, date_units);
  if (!days)
    return days.error();
  auto rest = parse_half(text, time, time_units);
  if (!rest)
    return rest.error();
  if (*days + *rest > duration_max_ms)
    return refused(text, "it is longer than 36500 days");
  return *days + *rest;
}

/// What to write for "7d", "90s" or "pt1s"; empty: that is not clear.
std::string advice_for(std::string_view given) {
  auto text = ascii::upper(given);
  auto may_be_months
    = given.ends_with('M') || (text.starts_with('P') && text.ends_with('M'));
  if (text.starts_with('P'))
    text.erase(0, 1);
  if (text.empty())
    return {};
  if (may_be_months && text.find_first_not_of("0123456789") == text.size() - 1)
    return "; write months as days, such as P180D";
  for (const char* begin : {"P", "PT"})
    if (auto iso = begin + text; parse_iso(iso))
      return "; write " + iso;
  return {};
}

struct typed_unit {
  int64_t ms;
  std::string_view names; ///< Each has a space before and after it.
};

constexpr auto typed_units
  = std::to_array<typed_unit>({{7 * day_ms, " w week weeks "},
                               {day_ms, " d day days "},
                               {hour_ms, " h hr hrs hour hours "},
                               {minute_ms, " m min mins minute minutes "},
                               {second_ms, " s sec secs second seconds "},
                               {1, " ms millisecond milliseconds "}});

/// Takes the leading characters that are in `set`, and the spaces after them.
std::string_view take_run(std::string_view& rest, const char* set) {
  auto run = rest.substr(0, rest.find_first_not_of(set));
  rest.remove_prefix(
    std::min(rest.find_first_not_of(' ', run.size()), rest.size()));
  return run;
}

/// Whether the text is like "6M", "6 months" or "10y".
bool counts_months_or_years(std::string_view text) {
  auto has_number = !take_run(text, "0123456789.").empty();
  auto unit = ascii::lower(text);
  return has_number
         && (text == "M" || unit.starts_with("mo") || unit.starts_with('y'));
}

} // namespace

result<int64_t> parse_duration(std::string_view text) {
  if (text.find('-') != text.npos)
    return refused(text, "it cannot be negative");
  if (text.size() < 2 || text.front() != 'P')
    return refused(text, "it must begin with P" + advice_for(text));
  return parse_iso(text);
}

result<int64_t> parse_typed_duration(std::string_view text) {
  if (text == "0")
    return int64_t{0};
  if (text.starts_with('P')) {
    auto ms = parse_duration(text);
    return ms ? ms : failure{ec::invalid_request, ms.error().detail};
  }
  auto refuse = [text](const char* why) {
    return failure{ec::invalid_request, "'" + std::string{text} + "' " + why};
  };
  if (counts_months_or_years(text))
    return refuse("is not a duration: months and years have no fixed length; "
                  "use days, such as 180d or 3650d");
  int64_t total = 0;
  auto rest = text;
  // Each unit comes at most once, so the sum cannot overflow.
  auto unit = typed_units.begin();
  do {
    auto fraction = take_run(rest, "0123456789.");
    auto whole = parse_number(take_word(fraction, '.'));
    auto name
      = ' ' + std::string{take_run(rest, "abcdefghijklmnopqrstuvwxyz")} + ' ';
    unit = std::find_if(unit, typed_units.end(), [&name](const auto& x) {
      return x.names.find(name) != std::string_view::npos;
    });
    if (!whole || unit == typed_units.end()
        || fraction.find('.') != fraction.npos)
      return refuse("is not a duration such as 500ms, 30s, 1h30m or 7d");
    if (std::cmp_greater(*whole, duration_max_ms / unit->ms))
      return refuse("is longer than 36500 days");
    total += static_cast<int64_t>(*whole) * unit->ms
             + fraction_of(fraction, unit->ms);
    ++unit;
  } while (!rest.empty());
  return total;
}

std::string to_iso_duration(int64_t ms) {
  auto part = [](int64_t count, char unit) {
    return count == 0 ? "" : std::to_string(count) + unit;
  };
  auto s = ms / 1'000;
  auto time = part(s / 3'600 % 24, 'H') + part(s / 60 % 60, 'M');
  if (ms % 1'000 != 0)
    time += std::to_string(s % 60) + '.'
            + std::to_string(1'000 + ms % 1'000).substr(1) + 'S';
  else
    time += ms == 0 ? "0S" : part(s % 60, 'S');
  return 'P' + part(s / 86'400, 'D') + (time.empty() ? "" : 'T' + time);
}

std::optional<int64_t> parse_go_duration(std::string_view text) {
  using unit = std::pair<std::string_view, int64_t>;
  constexpr std::array units{unit{"ns", 1},
                             unit{"us", 1'000},
                             unit{"\xc2\xb5s", 1'000},
                             unit{"ms", 1'000'000},
                             unit{"s", 1'000'000'000},
                             unit{"m", 60'000'000'000},
                             unit{"h", 3'600'000'000'000}};
  constexpr auto digits = "0123456789.";
  if (text == "0")
    return 0;
  int64_t sum = 0;
  do {
    auto number = text.substr(0, text.find_first_not_of(digits));
    text.remove_prefix(number.size());
    auto name = text.substr(0, text.find_first_of(digits));
    text.remove_prefix(name.size());
    auto found = std::ranges::find(units, name, &unit::first);
    auto whole = parse_number(take_word(number, '.'));
    if (found == units.end() || !whole || number.find('.') != number.npos
        || std::cmp_greater_equal(*whole, (INT64_MAX - sum) / found->second))
      return {};
    auto scale = found->second;
    sum += static_cast<int64_t>(*whole) * scale;
    for (auto digit : number) {
      scale /= 10;
      sum += (digit - '0') * scale;
    }
  } while (!text.empty());
  return sum;
}

} // namespace eventd::actors
