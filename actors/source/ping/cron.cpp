// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/ping/cron.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <chrono>
#include <span>
#include <string>

#include "actors/base/text/parsing.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

constexpr int64_t day_s = 86'400;
/// Two leap days can be eight years apart, as in 2096 and 2104.
constexpr int search_days_max = 8 * 366;
/// Zones change their clocks a few times a year.
constexpr int search_periods_max = 64;

constexpr auto month_names
  = std::to_array<std::string_view>({"jan", "feb", "mar", "apr", "may", "jun",
                                     "jul", "aug", "sep", "oct", "nov", "dec"});
constexpr auto weekday_names = std::to_array<std::string_view>(
  {"sun", "mon", "tue", "wed", "thu", "fri", "sat"});

/// One field of an expression.
struct cron_part {
  std::string_view name;
  std::string_view allowed; ///< The valid values, for error messages.
  uint64_t first;
  uint64_t last;
  /// The names of `first` and the numbers after it.
  std::span<const std::string_view> names = {};
};

constexpr auto parts = std::to_array<cron_part>({
  {"second", "0 to 59", 0, 59},
  {"minute", "0 to 59", 0, 59},
  {"hour", "0 to 23", 0, 23},
  {"day of month", "1 to 31", 1, 31},
  {"month", "1 to 12 or JAN to DEC", 1, 12, month_names},
  {"day of week", "0 to 6 or SUN to SAT", 0, 6, weekday_names},
});

failure wrong(const std::string& why) {
  return {ec::invalid_resource, why};
}

failure wrong(const cron_part& part, std::string_view text,
              const std::string& why) {
  return wrong("'" + std::string{text} + "' as " + std::string{part.name} + ' '
               + why);
}

std::optional<uint64_t> read_number(const cron_part& part,
                                    std::string_view text) {
  auto named = std::ranges::find(part.names, ascii::lower(text));
  auto number
    = named == part.names.end()
        ? parse_number(text)
        : part.first + static_cast<uint64_t>(named - part.names.begin());
  return number && *number >= part.first && *number <= part.last
           ? number
           : std::optional<uint64_t>{};
}

/// Reads one element of a list: "*", "5", "1-5", or one of them with "/2".
result<uint64_t> read_range(const cron_part& part, std::string_view text) {
  auto slash = text.find('/');
  auto range = text.substr(0, slash);
  auto step = slash == text.npos ? 1 : parse_number(text.substr(slash + 1));
  if (!step || *step == 0)
    return wrong(part, text, "needs a whole number from 1 after the '/'");
  auto first = std::optional{part.first};
  auto last = std::optional{part.last};
  if (range != "*" && range != "?") {
    auto dash = range.find('-');
    first = read_number(part, range.substr(0, dash));
    if (dash != range.npos)
      last = read_number(part, range.substr(dash + 1));
    else if (slash == text.npos)
      last = first;
  }
  if (!first || !last)
    return wrong(part, text,
                 "must be " + std::string{part.allowed}
                   + ", * for all of them, a range such as 1-5, a step such as "
                     "*/2, or a comma-separated list of these");
  if (*first > *last)
    return wrong(part, text, "begins after its end");
  uint64_t bits = 0;
  for (auto x = *first; x <= *last; x += std::min(*step, part.last + 1))
    bits |= uint64_t{1} << x;
  return bits;
}

result<uint64_t> read_part(const cron_part& part, std::string_view text) {
  uint64_t bits = 0;
  for (auto element : split_at(text, ",")) {
    auto range = EVENTD_TRY(read_range(part, element));
    bits |= range;
  }
  return bits;
}

/// Whether a field allows every day. "*/2" does not.
bool is_open(std::string_view text) {
  return std::ranges::any_of(split_at(text, ","), [](std::string_view x) {
    return x == "*" || x == "?" || x == "*/1" || x == "?/1";
  });
}

std::string_view expression_of(std::string_view word) {
  struct row {
    std::string_view word;
    std::string_view expression;
  };
  constexpr auto table = std::to_array<row>({
    {"@yearly", "0 0 1 1 *"},
    {"@annually", "0 0 1 1 *"},
    {"@monthly", "0 0 1 * *"},
    {"@weekly", "0 0 * * 0"},
    {"@daily", "0 0 * * *"},
    {"@midnight", "0 0 * * *"},
    {"@hourly", "0 * * * *"},
  });
  auto found = std::ranges::find(table, word, &row::word);
  return found == table.end() ? std::string_view{} : found->expression;
}

/// Whether any of the months has any of the days. February has no 30th.
bool has_a_day(const cron_times& times) {
  constexpr auto lengths
    = std::to_array<int>({0, 31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31});
  auto first = std::countr_zero(times.days);
  for (size_t month = 1; month < lengths.size(); ++month)
    if ((times.months >> month & 1) != 0 && first <= lengths.at(month))
      return true;
  return times.is_either_day;
}

bool is_due(const cron_times& times, int64_t day) {
  auto date = std::chrono::sys_days{std::chrono::days{day}};
  std::chrono::year_month_day parts_of{date};
  if ((times.months >> unsigned{parts_of.month()} & 1) == 0)
    return false;
  auto is_day = (times.days >> unsigned{parts_of.day()} & 1) != 0;
  auto weekday = std::chrono::weekday{date}.c_encoding();
  auto is_weekday = (times.weekdays >> weekday & 1) != 0;
  return times.is_either_day ? is_day || is_weekday : is_day && is_weekday;
}

/// Returns the first number of the set from `from` on, or 64 if there is none.
int next_in(uint64_t set, int from) {
  return from > 63 ? 64 : std::countr_zero(set >> from << from);
}

/// Returns the first matching time of a day from `from_s` on. Both are seconds
/// since midnight.
std::optional<int64_t> next_in_day(const cron_times& times, int from_s) {
  auto hour = next_in(times.hours, from_s / 3600);
  auto rest = hour == from_s / 3600 ? from_s % 3600 : 0;
  for (; hour < 24; hour = next_in(times.hours, hour + 1), rest = 0) {
    auto minute = next_in(times.minutes, rest / 60);
    auto second = next_in(times.seconds, minute == rest / 60 ? rest % 60 : 0);
    if (second > 59) {
      minute = next_in(times.minutes, minute + 1);
      second = next_in(times.seconds, 0);
    }
    if (minute < 60)
      return hour * 3600 + minute * 60 + second;
  }
  return {};
}

/// Like `next_in_day`, but across days. Both times are seconds since 1970 on
/// the clock of the zone.
std::optional<int64_t> next_on_clock(const cron_times& times, int64_t from_s) {
  auto day = from_s / day_s - (from_s % day_s < 0 ? 1 : 0);
  auto second = static_cast<int>(from_s - day * day_s);
  for (int i = 0; i < search_days_max; ++i, ++day, second = 0)
    if (is_due(times, day))
      if (auto found = next_in_day(times, second))
        return day * day_s + *found;
  return {};
}

} // namespace

result<cron_times> parse_cron(std::string_view text) {
  auto words = split_at(text, " \t\r\n");
  std::erase(words, "");
  if (!words.empty() && words[0].starts_with('@')) {
    auto expression
      = words.size() == 1 ? expression_of(words[0]) : std::string_view{};
    if (expression.empty())
      return wrong(
        "'" + std::string{text}
        + "' must be @hourly, @daily, @weekly, @monthly, @yearly, or "
          "an expression such as */5 * * * *");
    return parse_cron(expression);
  }
  if (words.size() != 5 && words.size() != 6)
    return wrong(
      "'" + std::string{text} + "' has " + std::to_string(words.size())
      + " fields; it needs 5: minute, hour, day of month, month, day "
        "of week; or 6 with the second first");
  if (words.size() == 5)
    words.insert(words.begin(), "0");
  std::array<uint64_t, parts.size()> sets{};
  for (size_t i = 0; i < parts.size(); ++i) {
    auto set = EVENTD_TRY(read_part(parts.at(i), words[i]));
    sets.at(i) = set;
  }
  cron_times times{sets[0],
                   sets[1],
                   sets[2],
                   sets[3],
                   sets[4],
                   sets[5],
                   !is_open(words[3]) && !is_open(words[5])};
  if (!has_a_day(times))
    return wrong("'" + std::string{text}
                 + "' never fires: none of its months has this day");
  return times;
}

std::optional<int64_t> next_tick(const cron_times& times,
                                 const zone_clock& zone, int64_t after_s) {
  auto from = after_s + 1;
  for (int i = 0; i < search_periods_max; ++i) {
    auto period = zone.at(from);
    auto found = next_on_clock(times, from + period.offset_s);
    if (!found)
      return {};
    if (*found - period.offset_s < period.end_s)
      return *found - period.offset_s;
    from = period.end_s;
  }
  return {};
}

} // namespace eventd::actors
