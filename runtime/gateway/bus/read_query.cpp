// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/read_query.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include "actors/base/filter/typed_filter.hpp"
#include "actors/base/object/duration.hpp"
#include "actors/base/protocol/partition.hpp"
#include "runtime/base/net/url.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/limits.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

std::optional<std::string> with_plus_as_space(std::string_view query) {
  // A caller that writes a space as %20 means a plus.
  if (query.find('+') == query.npos || query.find("%20") != query.npos)
    return {};
  std::string spaced{query};
  std::ranges::replace(spaced, '+', ' ');
  return spaced;
}

result<std::vector<query_parameter>> split_query(std::string_view query) {
  std::vector<query_parameter> out;
  while (!query.empty()) {
    auto pair = take_word(query, '&');
    if (pair.empty())
      continue;
    auto raw_name = take_word(pair, '=');
    auto name = percent_decoded(raw_name);
    std::string raw{pair};
    if (name == "filter")
      std::replace(raw.begin(), raw.end(), '+', ' ');
    auto value = percent_decoded(raw);
    if (!name || !value)
      return failure{ec::invalid_request,
                     "a percent sign is not followed by two hex digits",
                     std::string{raw_name}};
    if (auto spaced = with_plus_as_space(raw);
        spaced && name != "id" && name != "source" && !parse_time(*value))
      if (auto time = percent_decoded(*spaced); time && parse_time(*time))
        value = std::move(time);
    auto same = [&](const query_parameter& x) { return x.name == *name; };
    if (std::any_of(out.begin(), out.end(), same))
      return failure{ec::invalid_request,
                     "parameter " + *name + " is given twice", *name};
    out.push_back({std::move(*name), std::move(*value)});
  }
  return out;
}

namespace {

failure bad(const query_parameter& param, const std::string& what) {
  return {ec::invalid_request,
          "parameter " + param.name + " must be " + what + ", not \""
            + param.value + "\"",
          param.name};
}

result<void> take(const query_parameter& param, read_query& out) {
  if (param.name == "from" || param.name == "to") {
    auto at = parse_position(param.value);
    if (!at)
      return failure{at.error().code,
                     "parameter " + param.name + ": " + at.error().detail,
                     param.name};
    if (param.name == "from")
      out.from = *at;
    else
      out.to = *at;
    out.has_from = out.has_from || param.name == "from";
    return {};
  }
  if (param.name == "filter") {
    auto filter = EVENTD_TRY(actors::parse_typed_filter(param.value));
    out.filter = std::move(filter);
    out.filter_warning = warning_about_filter(param.value);
    return {};
  }
  auto number = parse_number(param.value);
  if (param.name == "limit" || param.name == "last") {
    if (!number || *number < 1 || *number > limits::read_events_max)
      return bad(param, "a number from 1 to 10000");
    (param.name == "last" ? out.last : out.limit)
      = static_cast<uint32_t>(*number);
  } else if (param.name == "wait") {
    if (!number || *number > uint64_t{limits::wait_ms_max} / 1'000)
      return bad(param, "a number of seconds from 0 to 60");
    out.wait_ms = static_cast<int64_t>(*number) * 1'000;
  } else if (param.name == "epoch") {
    if (!number)
      return bad(param, "a number");
    out.epoch = number;
  } else if (param.name == "partition") {
    if (param.value == "sealed")
      out.partition = actors::sealed_partition;
    else if (number && *number < actors::sealed_partition)
      out.partition = static_cast<uint32_t>(*number);
    else
      return bad(param, "the number of a partition");
  } else {
    return unknown_parameter(param);
  }
  return {};
}

} // namespace

std::string warning_about_filter(std::string_view typed) {
  std::string all;
  for (const auto& warning : actors::typed_filter_warnings(typed))
    all += (all.empty() ? "the filter " : ". It also ") + warning;
  return all;
}

failure unknown_parameter(const query_parameter& param) {
  return {ec::invalid_request, "unknown parameter " + param.name, param.name};
}

result<uint64_t> number_in(const query_parameter& param) {
  auto number = parse_number(param.value);
  if (!number || *number == UINT64_MAX)
    return bad(param, "a number");
  return *number;
}

result<position> parse_position(std::string_view text) {
  if (ascii::iequals(text, "earliest"))
    return position{position::kind::earliest, 0};
  if (ascii::iequals(text, "latest"))
    return position{position::kind::latest, 0};
  if (auto offset = parse_number(text))
    return position{position::kind::offset, *offset};
  auto ms = parse_time(text);
  if (!ms)
    return failure{ms.error().code, ms.error().detail
                                      + "; a position can also be earliest, "
                                        "latest or an offset"};
  // Otherwise a typo in the year would select all events.
  if (*ms < 0)
    return failure{ec::invalid_request,
                   "'" + std::string{text}
                     + "' is before 1970: write earliest for the first event, "
                       "or a time such as 2026-01-31T12:00:00Z"};
  return position{position::kind::time, static_cast<uint64_t>(*ms)};
}

result<position> parse_since(std::string_view text, int64_t now_ms) {
  auto length = text.substr(text.starts_with('-') ? 1 : 0);
  if (length.ends_with(" ago"))
    length.remove_suffix(4);
  if (parse_number(length))
    return failure{ec::invalid_request,
                   "'" + std::string{text}
                     + "' has no unit: write a duration such as 30s, 10m or "
                       "1h, or a time such as 2026-01-31T12:00:00Z"};
  if (auto ms = actors::parse_typed_duration(length))
    return position{position::kind::time,
                    static_cast<uint64_t>(std::max<int64_t>(now_ms - *ms, 0))};
  auto ms = parse_time(text);
  if (!ms)
    return failure{ms.error().code,
                   ms.error().detail + "; a duration such as 1h works too"};
  if (*ms < 0)
    return failure{ec::invalid_request,
                   "'" + std::string{text} + "' is before 1970"};
  return position{position::kind::time, static_cast<uint64_t>(*ms)};
}

std::string to_string(const position& at) {
  switch (at.what) {
  case position::kind::earliest:
    return "earliest";
  case position::kind::latest:
    return "latest";
  case position::kind::offset:
    return std::to_string(at.value);
  case position::kind::time:
    break;
  }
  auto ms = static_cast<int64_t>(at.value);
  return ms % 1'000 == 0 ? format_time(ms) : to_rfc3339(ms);
}

failure beyond_the_end(log_offset at, log_offset end) {
  // A smaller number is unlikely to be meant as a date or as seconds.
  constexpr uint64_t least_date = 10'000'000;
  auto text = "offset " + std::to_string(at.value)
              + " is beyond the end of the log, " + std::to_string(end.value);
  if (at.value >= least_date)
    text += "; a time is written such as 2026-01-31T12:00:00Z, or as @ and the "
            "seconds since 1970";
  return {ec::offset_out_of_range, text, end.value};
}

result<void> check_end(log_offset to, log_offset end) {
  auto digits = std::to_string(to.value);
  auto size = digits.size();
  // Both cover the years from about 2017 on: 20260131, perhaps with a time of
  // day, and 1767323045, perhaps with a fraction.
  auto is_date = size >= 8 && size <= 14 && size % 2 == 0 && digits > "2017"
                 && digits < "21";
  auto is_unix = size >= 10 && size % 3 == 1 && digits > "15" && digits < "21";
  // Programs write a round number for "no end".
  auto is_round = digits.find_first_not_of('0', 2) == digits.npos;
  if ((is_date || is_unix) && !is_round && to.value / 2 > end.value)
    return beyond_the_end(to, end);
  return {};
}

result<read_query> parse_read_query(std::string_view query) {
  auto parameters = EVENTD_TRY(split_query(query));
  read_query out;
  for (const auto& x : parameters)
    EVENTD_TRY(take(x, out));
  return out;
}

result<seek_query> parse_seek_query(std::string_view query) {
  auto parameters = EVENTD_TRY(split_query(query));
  read_query out;
  for (const auto& param : parameters) {
    if (param.name != "to" && param.name != "partition")
      return unknown_parameter(param);
    EVENTD_TRY(take(param, out));
  }
  if (!out.to)
    return failure{ec::invalid_request, "parameter to is missing", "to"};
  return seek_query{*out.to, out.partition};
}

std::optional<event_id> parse_event_id(std::string_view text) {
  auto last = text;
  auto epoch = parse_number(take_word(last, ':'));
  if (epoch && last == "-1")
    return event_id{*epoch, 0};
  auto offset = parse_number(last);
  if (!epoch || !offset || *offset == UINT64_MAX)
    return std::nullopt;
  return event_id{*epoch, *offset + 1};
}

} // namespace eventd::runtime
