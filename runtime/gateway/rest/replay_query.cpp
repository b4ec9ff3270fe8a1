// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/rest/replay_query.hpp"

#include <algorithm>
#include <array>
#include <set>

#include <boost/json/serialize.hpp>

#include "actors/base/filter/shorthand.hpp"
#include "actors/base/filter/typed_filter.hpp"
#include "actors/base/object/document.hpp"
#include "storage/model/limits.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

namespace {

struct replay_number {
  std::string_view name;
  std::optional<uint64_t> replay_query::* field;
  uint64_t least;
  uint64_t most;
};

constexpr auto replay_numbers = std::to_array<replay_number>({
  {"last", &replay_query::last, 1, INT64_MAX},
  {"epoch", &replay_query::epoch, 0, UINT64_MAX},
  {"partition", &replay_query::partition, 0, INT32_MAX},
  {"parallel", &replay_query::parallel, 1, limits::in_flight_max},
  {"rate", &replay_query::rate, 1, INT32_MAX},
});

result<void> take_replay_parameter(const query_parameter& given, int64_t now_ms,
                                   replay_query& query) {
  auto refusal = [&given](const std::string& why) {
    return failure{ec::invalid_request, "parameter " + given.name + why,
                   given.name};
  };
  if (given.value.empty())
    return refusal(" is empty; give it a value, or leave it out");
  const auto* number
    = std::ranges::find(replay_numbers, given.name, &replay_number::name);
  if (number != replay_numbers.end()) {
    auto value = query.*number->field = parse_number(given.value);
    if (!value || value < number->least || value > number->most)
      return refusal(" must be a number from " + std::to_string(number->least)
                     + " to " + std::to_string(number->most));
  } else if (given.name == "from" || given.name == "to" || given.name == "since"
             || given.name == "until") {
    auto at = given.name == "from" || given.name == "to"
                ? parse_position(given.value)
                : parse_since(given.value, now_ms);
    if (!at)
      return refusal(": " + at.error().detail);
    (given.name == "to" || given.name == "until" ? query.to : query.from) = *at;
  } else if (given.name == "filter") {
    auto filter = EVENTD_TRY(actors::parse_typed_filter(given.value));
    query.filter = actors::sql_of_typed(given.value).value();
    query.reads_data = filter.reads_data();
  } else if (given.name == "dryRun") {
    query.is_dry_run = given.value == "true";
    if (!query.is_dry_run && given.value != "false")
      return refusal(" must be true or false");
  } else if (given.name == "name") {
    query.name = given.value;
    if (!is_subdomain(given.value))
      return refusal(" must be the name of an object, such as billing-1");
  } else if (given.name == "channel") {
    query.channel = given.value;
  } else {
    return unknown_parameter(given);
  }
  return {};
}

} // namespace

result<std::vector<query_parameter>> parameters_of(std::string_view query,
                                                   std::string_view body) {
  auto parameters = split_query(query);
  auto members = actors::parse_document(body.empty() ? "{}" : body);
  if (!parameters || !members)
    return parameters ? members.error() : parameters.error();
  for (const auto& [name, value] : *members)
    parameters->push_back(
      {name, value.is_string() ? std::string{value.get_string()}
             : value.is_null() ? ""
                               : boost::json::serialize(value)});
  std::set<std::string_view> given;
  for (const auto& parameter : *parameters)
    if (!given.insert(parameter.name).second)
      return failure{ec::invalid_request,
                     "parameter " + parameter.name + " is given twice",
                     parameter.name};
  return parameters;
}

result<replay_query> parse_replay_query(std::string_view query,
                                        std::string_view body, int64_t now_ms) {
  auto parameters = EVENTD_TRY(parameters_of(query, body));
  replay_query parsed;
  std::set<std::string_view> given;
  for (const auto& parameter : parameters) {
    given.insert(parameter.name);
    EVENTD_TRY(take_replay_parameter(parameter, now_ms, parsed));
  }
  if (given.contains("from") && given.contains("since"))
    return failure{ec::invalid_request, "give from or since, but not both",
                   "since"};
  if (given.contains("to") && given.contains("until"))
    return failure{ec::invalid_request, "give to or until, but not both",
                   "until"};
  if (!given.contains("from") && !given.contains("since") && !parsed.last)
    return failure{ec::invalid_request,
                   "say where the replay begins: with since, last or from; "
                   "from=earliest sends all events",
                   "from"};
  return parsed;
}

result<actors::replay_range> range_in(const actors::channel_status& log,
                                      const replay_query& query,
                                      log_offset from, log_offset to) {
  auto is_offset
    = [](const position& x) { return x.what == position::kind::offset; };
  if (query.epoch && query.epoch != log.info.epoch.value)
    return failure{
      ec::invalid_request,
      "the channel has the epoch " + std::to_string(log.info.epoch.value)
        + " now, so the offsets of another epoch mean other events",
      "epoch"};
  if (is_offset(query.from) && from < log.earliest)
    return failure{ec::offset_trimmed,
                   "offset " + std::to_string(from.value)
                     + " was removed by retention; the earliest is "
                     + std::to_string(log.earliest.value),
                   log.earliest.value};
  if (is_offset(query.from) && from > log.end)
    return beyond_the_end(from, log.end);
  // A date in digits would otherwise send all events.
  if (is_offset(query.to) && to > log.end)
    return beyond_the_end(to, log.end);
  from = std::clamp(from, log.earliest, log.end);
  to = std::clamp(to, log.earliest, log.end);
  if (from > to
      || (query.from.what == query.to.what
          && query.from.value > query.to.value))
    return failure{ec::invalid_request, "the range ends before it begins",
                   "to"};
  return actors::replay_range{log.info.epoch, from, to};
}

} // namespace eventd::runtime
