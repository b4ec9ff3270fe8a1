// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/client/selection.hpp"

#include "actors/base/filter/shorthand.hpp"
#include "runtime/gateway/bus/read_query.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"
#include "tools/client/address.hpp"

namespace eventd::tools {

namespace {

bool reads_as_clock(std::string_view hour, std::string_view minute) {
  return hour.size() <= 2 && parse_number(hour).value_or(UINT64_MAX) <= 24
         && minute.size() == 2
         && parse_number(minute).value_or(UINT64_MAX) < 60;
}

} // namespace

result<start_place> parse_start(std::string_view text) {
  auto after = text;
  auto before = take_word(after, ':');
  auto epoch = parse_number(before);
  auto offset = parse_number(after);
  if (!epoch || !offset) {
    auto place = parse_place("--from", text);
    if (place)
      return start_place{"", *place};
    auto why = place.error();
    why.detail += "; for the last hour, write --since 1h";
    return why;
  }
  start_place out{std::to_string(*epoch), std::to_string(*offset)};
  if (!reads_as_clock(before, after))
    return out;
  auto why = parse_place("--from", text).error();
  why.detail += ", or use --since 1h";
  if (!before.starts_with('0'))
    why.detail += "; for EPOCH:OFFSET write " + start_text(out);
  return why;
}

std::string start_text(const start_place& x) {
  if (x.epoch.empty() || !parse_number(x.from))
    return x.from;
  return x.epoch + (reads_as_clock(x.epoch, x.from) ? ":0" : ":") + x.from;
}

void add_strict_flag(command to, bool& is_strict) {
  to.add_flag("--strict,!--no-strict", is_strict,
              "Exit with 6 if the range has lost events, or the filter has "
              "failed (default); --no-strict accepts that");
}

result<std::string> parse_ago(const std::string& flag, std::string_view text,
                              int64_t now_ms) {
  auto at = runtime::parse_since(text, now_ms);
  if (!at)
    return failure{at.error().code, flag + ": " + at.error().detail};
  return to_string(*at);
}

result<std::string> parse_end(std::string_view text) {
  auto place = parse_place("--to", text);
  if (!place && runtime::parse_since(text, 0))
    return failure{ec::invalid_request, "--to takes no duration: write --until "
                                          + std::string{text}};
  return place;
}

result<std::string> filter_sql(const std::string& text,
                               const std::string& flag) {
  auto sql = actors::sql_of_typed(text);
  if (sql)
    return sql;
  return failure{ec::invalid_config,
                 sql.error().detail.substr(std::size("filter:")), flag};
}

result<std::optional<uint64_t>> find_last(uint64_t first, uint64_t end,
                                          uint64_t count,
                                          const offsets_between& read) {
  // The offsets of one step are kept in memory.
  constexpr uint64_t step_max = 1 << 20;
  for (auto step = count; first < end; end -= step, step *= 4) {
    step = std::min({step, step_max, end - first});
    // "earliest" stays valid while retention removes events.
    auto from = end - step > first ? std::optional{end - step} : std::nullopt;
    auto offsets = EVENTD_TRY(read(from, end));
    if (offsets.size() >= count)
      return std::optional{offsets[offsets.size() - count]};
    count -= offsets.size();
  }
  return std::optional<uint64_t>{};
}

} // namespace eventd::tools
