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

failure cannot_judge(const std::string& why) {
  return {ec::invalid_request,
          "the condition cannot be checked: its filter cannot judge the "
          "events that you publish, because "
            + why,
          "filter"};
}

bool has_a_subject(const event_batch& events) {
  for (size_t i = 0; i < events.size(); ++i)
    if (events[i].find("subject"))
      return true;
  return false;
}

/// Finds a misspelling in a filter that is too costly to evaluate here.
result<void> check_names(const actors::event_filter& filter,
                         const event_batch& events) {
  actors::name_census names;
  for (size_t i = 0; i < events.size(); ++i)
    if (!filter.rules_out(events[i]))
      filter.count_names(events[i], names);
  if (names.absent().empty())
    return {};
  return cannot_judge(names.problem());
}

result<void> try_filter(const actors::append_condition& condition,
                        const event_batch& events) {
  using enum actors::filter_verdict;
  if (!condition.subjects.empty() && !has_a_subject(events))
    return cannot_judge("it selects by subject, and they have none; set it, or "
                        "put TRY() around the filter");
  // The usual filter names only subjects, and need not be parsed again.
  if (condition.is_by_subject() && !condition.filter.contains(" AND "))
    return {};
  auto filter = EVENTD_TRY(actors::event_filter::parse(condition.filter));
  if (filter.takes_all())
    return {};
  // This may hold up the I/O thread about as long as parsing the events has.
  auto steps = actors::filter_turn_steps + events.records().size();
  actors::name_census names;
  std::optional<size_t> doubtful;
  auto has_judged = false;
  for (size_t i = 0; i < events.size(); ++i) {
    if (filter.rules_out(events[i]))
      continue;
    auto verdict = filter.evaluate_within(events[i], steps, &names);
    if (!verdict)
      return check_names(filter, events);
    if (verdict == match)
      return {};
    has_judged = has_judged || verdict == no_match;
    if (verdict != no_match || !names.missed.empty())
      doubtful = doubtful.value_or(i);
  }
  // An audit event beside a booking must not hide a misspelling.
  if (!doubtful || (has_judged && names.absent().empty()))
    return {};
  auto problem = filter.problem_with(events[*doubtful]);
  return cannot_judge(problem.empty() ? names.problem() : problem);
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
  if (auto name = actors::unstored_name_in(filter); !name.empty())
    return failure{ec::invalid_request,
                   "the filter names " + name
                     + ", which is not stored with an event; leave it out, "
                       "because only events from the position on can conflict"};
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

result<void> check_conditional_events(const actors::append_condition& condition,
                                      const event_batch& events) {
  if (events.empty())
    return failure{ec::invalid_request,
                   "a conditional publish needs at least one event"};
  EVENTD_TRY(try_filter(condition, events));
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
