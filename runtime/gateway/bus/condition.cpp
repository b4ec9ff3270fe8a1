// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/condition.hpp"

#include <algorithm>
#include <utility>

#include <simdjson.h>

#include "actors/base/filter/paced_filter.hpp"
#include "actors/base/filter/typed_filter.hpp"
#include "actors/channel/event_hasher.hpp"
#include "runtime/gateway/bus/read_query.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

namespace {

constexpr std::string_view unchanged_header = "Eventd-If-Unchanged-From";
constexpr std::string_view conflict_header = "Eventd-Conflict-Filter";

bool is_about_condition(const cloudevents::field& header) {
  return ascii::iequals(header.name, unchanged_header)
         || ascii::iequals(header.name, conflict_header);
}

failure bad_condition_header(std::string_view name, const std::string& why) {
  return {ec::invalid_request, "header " + std::string{name} + ": " + why,
          std::string{name}};
}

} // namespace

result<actors::append_condition> parse_condition(std::string_view position) {
  auto epoch = parse_number(take_word(position, ':'));
  auto offset = parse_number(position);
  if (!epoch || !offset || *offset > uint64_t{INT64_MAX})
    return failure{ec::invalid_request,
                   "write EPOCH:OFFSET, such as 3:120, with the Eventd-Epoch "
                   "and Eventd-Next-Offset of a read"};
  return actors::append_condition{incarnation{*epoch}, log_offset{*offset}};
}

result<actors::append_condition>
with_conflict_filter(actors::append_condition condition,
                     std::string_view typed) {
  // A filter in another encoding would never match, and so protect nothing.
  if (!simdjson::validate_utf8(typed))
    return failure{ec::invalid_request, "the filter is not in UTF-8"};
  auto filter = EVENTD_TRY(actors::parse_typed_filter(typed));
  condition.filter = filter.text();
  if (auto lookup = actors::lookup_of(filter); lookup && lookup->subjects())
    condition.subjects = *lookup->subjects();
  return condition;
}

result<std::unique_ptr<request_condition>>
condition_of(std::span<const cloudevents::field> fields) {
  if (std::ranges::none_of(fields, is_about_condition))
    return std::unique_ptr<request_condition>{};
  auto asked = std::make_unique<request_condition>();
  asked->other_fields.reserve(fields.size());
  std::optional<std::string_view> position;
  std::optional<std::string_view> filter;
  for (const auto& header : fields)
    if (!is_about_condition(header))
      asked->other_fields.push_back(header);
    else if (auto is_filter = ascii::iequals(header.name, conflict_header);
             std::exchange(is_filter ? filter : position, header.value))
      return bad_condition_header(
        is_filter ? conflict_header : unchanged_header, "it appears twice");
  if (!position)
    return bad_condition_header(conflict_header,
                                "it needs the header Eventd-If-Unchanged-From");
  auto condition = parse_condition(*position);
  if (!condition)
    return bad_condition_header(unchanged_header, condition.error().detail);
  asked->condition = std::move(*condition);
  if (!filter)
    return asked;
  condition = with_conflict_filter(asked->condition, *filter);
  if (!condition)
    return bad_condition_header(conflict_header, condition.error().detail);
  asked->condition = std::move(*condition);
  asked->filter_warning = warning_about_filter(*filter);
  return asked;
}

std::string warning_from_trial(const actors::append_condition& condition,
                               const event_batch& events) {
  auto filter = actors::event_filter::parse(condition.filter);
  auto steps = actors::filter_turn_steps;
  if (!filter || filter->takes_all() || events.empty()
      || filter->rules_out(events[0])
      || filter->evaluate_within(events[0], steps)
           != actors::filter_verdict::error)
    return {};
  return "the filter fails on the event that you publish, and such events "
         "never conflict: "
         + filter->problem_with(events[0]);
}

result<void> check_conditional_events(const event_batch& events) {
  if (events.empty())
    return failure{ec::invalid_request,
                   "a conditional publish needs at least one event"};
  if (events.size() == 1)
    return {};
  std::vector<std::pair<std::string_view, std::string_view>> ids;
  ids.reserve(events.size());
  for (size_t i = 0; i < events.size(); ++i)
    ids.emplace_back(events[i].id(), events[i].source());
  std::ranges::sort(ids);
  if (std::ranges::adjacent_find(ids) == ids.end())
    return {};
  return failure{ec::invalid_request,
                 "two events of a conditional publish have the same source and "
                 "id, so it cannot be stored whole",
                 "id"};
}

failure delayed_with_condition() {
  return {ec::invalid_request,
          "a delayed event cannot have a condition, because it gets its offset "
          "only when it is due"};
}

} // namespace eventd::runtime
