// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0
//
// Lists the failed events of a subscription, sends them again, or drops them.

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
};

/// What one request asks of one partition.
struct failed_step {
  std::string key; ///< Of the SUBSCRIPTION.
  std::optional<uint32_t> partition;
  actors::inquiry_request what;
};

result<void> take_failed_parameter(const query_parameter& x, inquiry_verb verb,
                                   int64_t now_ms, failed_query& made) {
  if (x.name == "state") {
    made.is_about_waiting = x.value == "waiting";
    if (!made.is_about_waiting && x.value != "failed")
      return failure{ec::invalid_request,
                     "parameter state must be waiting or failed", x.name};
    return {};
  }
  if (verb == inquiry_verb::retry && (x.name == "since" || x.name == "until")) {
    auto at = parse_since(x.value, now_ms);
    if (!at)
      return failure{ec::invalid_request,
                     "parameter " + x.name + ": " + at.error().detail, x.name};
    (x.name == "since" ? made.since_ms : made.until_ms)
      = static_cast<int64_t>(at->value);
    return {};
  }
  auto is_list = verb == inquiry_verb::list;
  auto* field = x.name == "offset"             ? &made.offset
                : x.name == "partition"        ? &made.partition
                : x.name == "from" && is_list  ? &made.from
                : x.name == "limit" && is_list ? &made.limit
                                               : nullptr;
  if (!field)
    return unknown_parameter(x);
  auto number = EVENTD_TRY(number_in(x));
  *field = number;
  return {};
}

result<failed_query> parse_failed_query(std::string_view query,
                                        inquiry_verb verb, int64_t now_ms) {
  auto parameters = EVENTD_TRY(split_query(query));
  failed_query made;
  for (const auto& x : parameters)
    EVENTD_TRY(take_failed_parameter(x, verb, now_ms, made));
  if (made.is_about_waiting && verb != inquiry_verb::list && !made.offset)
    return failure{ec::invalid_request,
                   "name the waiting event with the parameter offset",
                   "offset"};
  if (made.offset && (made.since_ms || made.until_ms))
    return failure{ec::invalid_request, "give an offset or times, but not both",
                   "offset"};
  if (made.since_ms > made.until_ms.value_or(INT64_MAX))
    return failure{ec::invalid_request, "since is later than until", "since"};
  if (made.limit.value_or(1) == 0 || made.limit > failed_page_max)
    return failure{ec::invalid_request,
                   "parameter limit must be a number from 1 to 10000", "limit"};
  if (made.offset && made.from)
    return failure{ec::invalid_request, "give offset or from, but not both",
                   "from"};
  return made;
}

/// A caller learns that a subscription is missing only if it may read all
/// channels, or all Brokers, of the namespace.
result<void> check_reader(http_session& session,
                          const result<std::vector<subscription_part>>& parts) {
  const auto& request = session.request();
  auto key = parts ? std::string{actors::whole_name(parts->front().log)}
                   : std::string{request.namespace_name}
                       + (request.kind->has_own_names ? "/brokers/x" : "/x");
  auto what = access::on_events("get", key);
  if (!parts)
    what.name = {};
  what.path = request.path;
  return session.caller()->check(what);
}

task<result<std::vector<failed_step>>>
plan_steps(http_session& session, inquiry_verb verb, failed_query query) {
  std::string key{session.request().key};
  auto parts = co_await find_owner<std::vector<subscription_part>>(
    [&] { return find_parts(session.bus(), key); });
  if (verb == inquiry_verb::list && (parts || parts.error() == ec::not_found))
    EVENTD_CO_TRY(check_reader(session, parts));
  if (!parts)
    co_return parts.error();
  auto count = static_cast<uint32_t>(parts->size());
  if (query.partition ? *query.partition >= count : count > 1 && query.offset)
    co_return actors::needs_partition(count);
  auto chosen = query.partition.value_or(0);
  if (verb == inquiry_verb::list && query.is_about_waiting)
    verb = inquiry_verb::list_waiting;
  if (query.since_ms || query.until_ms)
    verb = inquiry_verb::retry_period;
  std::vector<failed_step> steps;
  for (uint32_t i = 0; i < count; ++i) {
    if (query.partition && i != chosen && !query.from)
      continue;
    failed_step x{key, actors::partition_in((*parts)[i].log), {verb}};
    x.what.is_only_waiting = query.is_about_waiting;
    if (verb == inquiry_verb::retry_period) {
      x.what.since_ms = query.since_ms.value_or(0);
      x.what.until_ms = query.until_ms.value_or(INT64_MAX);
    }
    if (x.partition)
      x.key = actors::partition_name(key, i);
    if (i == chosen)
      x.what.first = query.offset.value_or(query.from.value_or(0));
    // The partitions before a page are asked only for their totals.
    if (i >= chosen)
      x.what.end = query.offset ? *query.offset + 1 : UINT64_MAX;
    steps.push_back(std::move(x));
  }
  co_return steps;
}

task<result<actors::inquiry_answer>> take_step(bus& on, const failed_step& x) {
  co_return co_await find_owner<actors::inquiry_answer>(
    [&] { return inquire(on, x.key, x.what); });
}

boost::json::object in_partition(boost::json::object made,
                                 const failed_step& step) {
  if (step.partition)
    made["partition"] = *step.partition;
  return made;
}

boost::json::object failed_item(const actors::failed_event& x,
                                const failed_step& step,
                                const url_view& shown) {
  auto made = in_partition({{"offset", x.offset}}, step);
  made["id"] = x.id;
  made["source"] = x.cause.source;
  made["type"] = x.cause.type;
  add_attempts(made, x, shown);
  auto waits = step.what.verb == inquiry_verb::list_waiting;
  made["outcome"] = waits                    ? "waiting"
                    : x.cause.is_dead_letter ? "dead-lettered"
                                             : "given-up";
  if (waits && x.cause.is_dead_letter)
    made["deadLetter"] = true;
  if (x.next_ms > 0)
    made["nextAt"] = to_rfc3339(x.next_ms);
  if (x.is_retrying)
    made["retrying"] = true;
  return made;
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
      // One more than there is room for shows where the next page begins.
      step.what.limit = rest.empty() ? room + 1 : 0;
      found = actors::inquiry_answer{}; // A slow client must not hold them.
      EVENTD_CO_TRY(co_await items.make_room(step.what.limit));
      found = co_await take_step(session.bus(), step);
      if (!found)
        co_return found.error();
      for (const auto& x : found->events) {
        if (room == 0) {
          rest["next"] = in_partition({{"from", x.offset}}, step);
          break;
        }
        --room;
        items.add(failed_item(x, step, shown));
        step.what.first = x.offset + 1;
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

task<result<std::string>> change_failed(http_session& session,
                                        std::vector<failed_step> steps,
                                        std::optional<uint64_t> offset) {
  uint64_t changed = 0;
  uint64_t removed = 0;
  auto was_waiting = false;
  for (const auto& step : steps) {
    auto done = co_await take_step(session.bus(), step);
    if (!done) {
      failure why = done.error();
      if (&step != &steps.front())
        why.detail += "; it was done only in the partitions below "
                      + std::to_string(step.partition.value_or(0));
      co_return why;
    }
    changed += done->changed;
    removed += done->removed;
    was_waiting = done->state == actors::event_state::retrying;
  }
  if (offset && changed == 0) {
    auto which = "the event at offset " + std::to_string(*offset);
    if (steps.front().what.is_only_waiting)
      co_return failure{ec::not_found, which + " is not being retried"};
    if (removed == 0)
      co_return failure{
        ec::not_found,
        which + " is not among the failed ones, nor is it being retried"};
    co_return failure{
      ec::offset_trimmed,
      which + " was removed by retention, and cannot be sent again"};
  }
  auto drops = steps.front().what.verb == inquiry_verb::drop;
  boost::json::object made;
  if (was_waiting) {
    made["state"] = "waiting";
    spdlog::info("subscription {}: the event at offset {} is {} on request",
                 session.request().key, offset.value_or(0),
                 drops ? "given up" : "tried now");
  } else {
    spdlog::info("subscription {}: {} failed events {}", session.request().key,
                 changed, drops ? "were dropped" : "are sent again");
  }
  made[drops ? "dropped" : "retried"] = changed;
  if (!drops)
    made["removed"] = removed;
  if (removed > 0)
    made["detail"] = "retention has removed " + std::to_string(removed)
                     + " of the events, so they cannot be sent again";
  co_return boost::json::serialize(made);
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
