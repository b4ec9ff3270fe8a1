// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0
//
// Lists, resends or drops the failed events of a subscription or source.

#include <string>
#include <vector>

#include <boost/json/serialize.hpp>
#include <spdlog/spdlog.h>

#include "actors/base/protocol/partition.hpp"
#include "actors/kind/kind.hpp"
#include "runtime/gateway/bus/inquiries.hpp"
#include "runtime/gateway/http/http_session.hpp"
#include "runtime/gateway/rest/item_list.hpp"
#include "runtime/gateway/rest/routes.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

using actors::inquiry_verb;

constexpr uint64_t failed_page_max = 10'000;

struct failed_query {
  std::optional<uint64_t> offset;
  std::optional<uint64_t> partition;
  std::optional<uint64_t> from;
  std::optional<uint64_t> limit;
  std::optional<int64_t> since_ms;
  std::optional<int64_t> until_ms;
  bool is_about_waiting = false;
  bool is_about_failed = false; ///< Without a state, an offset can mean both.
};

/// The part of a request that goes to one partition.
struct failed_step {
  std::string key; ///< Of the SUBSCRIPTION.
  std::optional<uint32_t> partition;
  actors::inquiry_request what;
};

result<void> take_failed_parameter(const query_parameter& given,
                                   inquiry_verb verb, int64_t now_ms,
                                   failed_query& query) {
  if (given.name == "state") {
    query.is_about_waiting
      = given.value == "retrying" || given.value == "waiting";
    query.is_about_failed = given.value == "failed";
    if (!query.is_about_waiting && !query.is_about_failed)
      return failure{ec::invalid_request,
                     "parameter state must be retrying or failed", given.name};
    return {};
  }
  if (verb == inquiry_verb::retry
      && (given.name == "since" || given.name == "until")) {
    auto at = parse_since(given.value, now_ms);
    if (!at)
      return failure{ec::invalid_request,
                     "parameter " + given.name + ": " + at.error().detail,
                     given.name};
    (given.name == "since" ? query.since_ms : query.until_ms)
      = static_cast<int64_t>(at->value);
    return {};
  }
  auto is_list = verb == inquiry_verb::list;
  auto* field = given.name == "offset"             ? &query.offset
                : given.name == "partition"        ? &query.partition
                : given.name == "from" && is_list  ? &query.from
                : given.name == "limit" && is_list ? &query.limit
                                                   : nullptr;
  if (!field)
    return unknown_parameter(given);
  auto number = EVENTD_TRY(number_in(given));
  *field = number;
  return {};
}

result<failed_query> parse_failed_query(std::string_view query,
                                        inquiry_verb verb, int64_t now_ms) {
  auto parameters = EVENTD_TRY(split_query(query));
  failed_query parsed;
  for (const auto& given : parameters)
    EVENTD_TRY(take_failed_parameter(given, verb, now_ms, parsed));
  if (parsed.is_about_waiting && verb == inquiry_verb::drop && !parsed.offset)
    return failure{ec::invalid_request,
                   "name the event to give up with the parameter offset",
                   "offset"};
  if (parsed.offset && (parsed.since_ms || parsed.until_ms))
    return failure{ec::invalid_request, "give an offset or times, but not both",
                   "offset"};
  if (parsed.since_ms > parsed.until_ms.value_or(INT64_MAX))
    return failure{ec::invalid_request, "since is later than until", "since"};
  if (parsed.limit.value_or(1) == 0 || parsed.limit > failed_page_max)
    return failure{ec::invalid_request,
                   "parameter limit must be a number from 1 to 10000", "limit"};
  if (parsed.offset && parsed.from)
    return failure{ec::invalid_request, "give offset or from, but not both",
                   "from"};
  return parsed;
}

/// A caller learns that a subscription is missing only if it may read all
/// channels, or all Brokers, of the namespace.
result<void> check_reader(http_session& session,
                          const result<std::vector<subscription_part>>& parts) {
  const auto& request = session.request();
  auto key = parts ? std::string{actors::whole_name(parts->front().log)}
                   : std::string{request.namespace_name}
                       + (request.kind->has_own_names ? "/brokers/x" : "/x");
  auto action = access::on_events("get", key);
  if (!parts)
    action.name = {};
  action.path = request.path;
  return session.caller()->check(action);
}

bool is_about_source(const http_session& session) {
  return session.request().kind->role == actors::kind_role::source;
}

/// A source has one part, and its route has checked the caller.
task<result<std::vector<subscription_part>>>
find_asked_parts(http_session& session, inquiry_verb verb) {
  if (is_about_source(session))
    co_return std::vector<subscription_part>(1);
  std::string key{session.request().key};
  auto parts = co_await find_owner<std::vector<subscription_part>>(
    [&] { return find_parts(session.bus(), key); });
  if (verb == inquiry_verb::list && (parts || parts.error() == ec::not_found))
    EVENTD_CO_TRY(check_reader(session, parts));
  co_return parts;
}

task<result<std::vector<failed_step>>>
plan_steps(http_session& session, inquiry_verb verb, failed_query query) {
  std::string key{session.request().key};
  auto parts = co_await find_asked_parts(session, verb);
  if (!parts)
    co_return parts.error();
  EVENTD_CO_ASSIGN(auto chosen, choose_part(*parts, query.partition,
                                            query.offset.has_value()));
  if (verb == inquiry_verb::list && query.is_about_waiting)
    verb = inquiry_verb::list_waiting;
  else if (query.is_about_waiting && !query.offset)
    verb = inquiry_verb::retry_waiting;
  else if (query.since_ms || query.until_ms)
    verb = inquiry_verb::retry_period;
  std::vector<failed_step> steps;
  for (size_t i = 0; i < parts->size(); ++i) {
    if ((query.partition || query.offset) && i != chosen && !query.from)
      continue;
    failed_step step{key, actors::partition_in((*parts)[i].log), {verb}};
    step.what.is_only_waiting = query.is_about_waiting;
    step.what.is_only_failed = query.is_about_failed;
    if (verb == inquiry_verb::retry_period
        || verb == inquiry_verb::retry_waiting) {
      step.what.since_ms = query.since_ms.value_or(0);
      step.what.until_ms = query.until_ms.value_or(INT64_MAX);
    }
    if (step.partition)
      step.key = actors::partition_name(key, *step.partition);
    if (i == chosen)
      step.what.first = query.offset.value_or(query.from.value_or(0));
    // The partitions before a page are asked only for their totals.
    if (i >= chosen)
      step.what.end = query.offset ? *query.offset + 1 : UINT64_MAX;
    steps.push_back(std::move(step));
  }
  co_return steps;
}

task<result<actors::inquiry_answer>> take_step(http_session& session,
                                               const failed_step& step) {
  co_return co_await find_owner<actors::inquiry_answer>([&] {
    if (const auto& asked = session.request(); is_about_source(session))
      return inquire_source(session.bus(), asked.resource, asked.namespace_name,
                            asked.name, step.what);
    return inquire(session.bus(), step.key, step.what);
  });
}

boost::json::object in_partition(boost::json::object item,
                                 const failed_step& step) {
  if (step.partition)
    item["partition"] = *step.partition;
  return item;
}

boost::json::object failed_item(const actors::failed_event& event,
                                const failed_step& step,
                                const url_view& shown) {
  auto item = in_partition({{"offset", event.offset}}, step);
  item["id"] = event.id;
  item["source"] = event.cause.source;
  item["type"] = event.cause.type;
  add_attempts(item, event, shown);
  auto waits = step.what.verb == inquiry_verb::list_waiting;
  item["state"] = waits || event.is_retrying ? "retrying" : "failed";
  item["outcome"] = waits                        ? "waiting"
                    : event.cause.is_dead_letter ? "dead-lettered"
                                                 : "given-up";
  if (waits && event.cause.is_dead_letter)
    item["deadLetter"] = true;
  if (event.next_ms > 0)
    item["nextAt"] = to_rfc3339(event.next_ms);
  if (event.is_retrying)
    item["retrying"] = true;
  return item;
}

/// Returns the fields that follow the items.
task<result<boost::json::object>> list_failed(http_session& session,
                                              item_list& items,
                                              std::vector<failed_step> steps,
                                              uint64_t room) {
  const auto& request = session.request();
  url_view shown{
    session.caller()->may({"get", request.kind->group, request.kind->plural, "",
                           request.namespace_name, request.name})};
  boost::json::object rest;
  boost::json::array lacking;
  uint64_t total = 0;
  for (auto& step : steps) {
    result<actors::inquiry_answer> found = actors::inquiry_answer{};
    do {
      // Asks for one extra event, which shows where the next page begins.
      step.what.limit = rest.empty() ? room + 1 : 0;
      found = actors::inquiry_answer{}; // A slow client must not pin events.
      EVENTD_CO_TRY(co_await items.make_room(step.what.limit));
      found = co_await take_step(session, step);
      if (!found)
        co_return found.error();
      for (const auto& event : found->events) {
        if (room == 0) {
          rest["next"] = in_partition({{"from", event.offset}}, step);
          break;
        }
        --room;
        items.add(failed_item(event, step, shown));
        step.what.first = event.offset + 1;
      }
    } while (found->events.size() == actors::inquiry_events_max);
    total += found->total;
    if (found->lacking > 0)
      lacking.push_back(in_partition(
        {{"count", found->lacking}, {"from", found->lacking_from}}, step));
  }
  rest["total"] = total;
  if (!lacking.empty())
    rest["lacking"] = std::move(lacking);
  co_return rest;
}

failure not_changed(const actors::inquiry_request& what, bool is_removed) {
  auto which = "the event at offset " + std::to_string(what.first);
  if (what.is_only_waiting)
    return {ec::not_found, which + " is not being retried"};
  if (is_removed)
    return {ec::offset_trimmed,
            which + " was removed by retention, and cannot be sent again"};
  return {ec::not_found,
          which + " is not among the failed ones"
            + (what.is_only_failed ? "" : ", nor is it being retried")};
}

task<result<std::string>> change_failed(http_session& session,
                                        std::vector<failed_step> steps,
                                        std::optional<uint64_t> offset) {
  actors::inquiry_answer all;
  for (const auto& step : steps) {
    auto done = co_await take_step(session, step);
    if (!done) {
      failure why = done.error();
      if (&step != &steps.front())
        why.detail += "; it was done only in the partitions below "
                      + std::to_string(step.partition.value_or(0));
      co_return why;
    }
    done->changed += all.changed;
    done->removed += all.removed;
    all = std::move(*done);
  }
  if (offset && all.changed == 0)
    co_return not_changed(steps.front().what, all.removed > 0);
  auto drops = steps.front().what.verb == inquiry_verb::drop;
  const auto& asked = session.request();
  auto owner = is_about_source(session)
                 ? fmt::format("{} {}/{}", asked.kind->name,
                               asked.namespace_name, asked.name)
                 : fmt::format("subscription {}", asked.key);
  boost::json::object answer;
  if (all.state == actors::event_state::retrying) {
    answer["state"] = "waiting";
    spdlog::info("{}: {} {} on request", owner,
                 offset ? fmt::format("the event at offset {} is", *offset)
                        : fmt::format("{} retrying events are", all.changed),
                 drops ? "given up" : "tried now");
  } else {
    spdlog::info("{}: {} failed events {}", owner, all.changed,
                 drops ? "were dropped" : "are sent again");
  }
  answer[drops ? "dropped" : "retried"] = all.changed;
  if (!drops)
    answer["removed"] = all.removed;
  if (all.removed > 0)
    answer["detail"] = "retention has removed " + std::to_string(all.removed)
                       + " of the events, so they cannot be sent again";
  if (all.changed > 0 && !all.detail.empty())
    answer["warning"] = all.detail;
  else if (drops && offset && !steps.front().what.is_only_waiting
           && !steps.front().what.is_only_failed)
    answer["warning"] = "without the parameter state, this gives up a retrying "
                        "event, and forgets it when it is repeated";
  co_return boost::json::serialize(answer);
}

} // namespace

task<> handle_failed(http_session& session) {
  auto verb = session.method() == "GET"    ? inquiry_verb::list
              : session.method() == "POST" ? inquiry_verb::retry
                                           : inquiry_verb::drop;
  auto query = parse_failed_query(session.request().query, verb,
                                  session.shared().options.wall_ms());
  if (!query)
    co_return co_await session.fail(query.error());
  auto steps = co_await plan_steps(session, verb, *query);
  if (!steps)
    co_return co_await session.fail(steps.error());
  if (verb == inquiry_verb::list) {
    item_list items{session};
    auto rest = co_await list_failed(session, items, std::move(*steps),
                                     query->limit.value_or(failed_page_max));
    co_return co_await items.end(std::move(rest));
  }
  auto text = co_await change_failed(session, std::move(*steps), query->offset);
  if (text && verb != inquiry_verb::retry)
    co_return co_await session.answer_uncached("application/json", *text);
  co_await session.answer_json(text, 202);
}

} // namespace eventd::runtime
