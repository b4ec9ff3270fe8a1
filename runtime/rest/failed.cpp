// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0
//
// Lists the failed events of a subscription, sends them again, or drops them.

#include <string>
#include <vector>

#include <boost/json/serialize.hpp>
#include <spdlog/spdlog.h>

#include "actors/kind/kind.hpp"
#include "actors/protocol/partition.hpp"
#include "runtime/http/http_session.hpp"
#include "runtime/net/response.hpp"
#include "runtime/rest/inquiries.hpp"
#include "runtime/rest/routes.hpp"

namespace eventd::runtime {

namespace {

using actors::inquiry_verb;

constexpr uint64_t failed_page_max = 10'000;

struct failed_query {
  std::optional<uint64_t> offset;
  std::optional<uint64_t> partition;
  std::optional<uint64_t> from;
  std::optional<uint64_t> limit;
};

/// What one request asks of one partition.
struct failed_step {
  std::string key; ///< Of the SUBSCRIPTION.
  std::optional<uint32_t> partition;
  actors::inquiry_request what;
};

result<failed_query> parse_failed_query(std::string_view query, bool is_list) {
  auto parameters = split_query(query);
  if (!parameters)
    return parameters.error();
  failed_query made;
  for (const auto& x : *parameters) {
    auto* field = x.name == "offset"             ? &made.offset
                  : x.name == "partition"        ? &made.partition
                  : x.name == "from" && is_list  ? &made.from
                  : x.name == "limit" && is_list ? &made.limit
                                                 : nullptr;
    if (!field)
      return failure{ec::invalid_request, "unknown parameter " + x.name,
                     x.name};
    auto number = number_in(x);
    if (!number)
      return number.error();
    *field = *number;
  }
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
    if (auto ok = check_reader(session, parts); !ok)
      co_return ok.error();
  if (!parts)
    co_return parts.error();
  auto count = static_cast<uint32_t>(parts->size());
  if (query.partition ? *query.partition >= count : count > 1 && query.offset)
    co_return actors::needs_partition(count);
  auto chosen = query.partition.value_or(0);
  std::vector<failed_step> steps;
  for (uint32_t i = 0; i < count; ++i) {
    if (query.partition && i != chosen && !query.from)
      continue;
    failed_step x{key, actors::partition_in((*parts)[i].log), {verb}};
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

std::string failed_item(const actors::failed_event& x, const failed_step& step,
                        const url_view& shown) {
  auto made = in_partition({{"offset", x.offset}}, step);
  made["id"] = x.id;
  made["source"] = x.cause.source;
  made["type"] = x.cause.type;
  add_attempts(made, x, shown);
  made["outcome"] = x.cause.is_dead_letter ? "dead-lettered" : "given-up";
  if (x.is_retrying)
    made["retrying"] = true;
  return boost::json::serialize(made);
}

task<result<std::string>> list_failed(http_session& session,
                                      std::vector<failed_step> steps,
                                      uint64_t room) {
  const auto& request = session.request();
  url_view shown{*session.caller(), *request.kind, request.namespace_name,
                 request.name};
  std::string items;
  boost::json::object rest;
  boost::json::array lacking;
  uint64_t total = 0;
  for (auto& step : steps) {
    result<actors::inquiry_answer> found = actors::inquiry_answer{};
    do {
      // One more than there is room for shows where the next page begins.
      step.what.limit = rest.empty() ? room + 1 : 0;
      found = co_await take_step(session.bus(), step);
      if (!found)
        co_return found.error();
      for (const auto& x : found->events) {
        if (room == 0) {
          rest["next"] = in_partition({{"from", x.offset}}, step);
          break;
        }
        --room;
        items += (items.empty() ? "" : ",") + failed_item(x, step, shown);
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
  co_return R"({"items":[)" + items + "],"
    + boost::json::serialize(rest).substr(1);
}

task<result<std::string>> change_failed(http_session& session,
                                        std::vector<failed_step> steps,
                                        std::optional<uint64_t> offset) {
  uint64_t changed = 0;
  uint64_t removed = 0;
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
  }
  if (offset && changed == 0) {
    auto which = "the event at offset " + std::to_string(*offset);
    if (removed == 0)
      co_return failure{ec::not_found, which + " is not among the failed ones"};
    co_return failure{
      ec::offset_trimmed,
      which + " was removed by retention, and cannot be sent again"};
  }
  auto drops = steps.front().what.verb == inquiry_verb::drop;
  spdlog::info("subscription {}: {} failed events {}", session.request().key,
               changed, drops ? "were dropped" : "are sent again");
  boost::json::object made;
  made[drops ? "dropped" : "retried"] = changed;
  if (!drops)
    made["removed"] = removed;
  if (removed > 0)
    made["detail"] = "retention has removed " + std::to_string(removed)
                     + " of the events, so they cannot be sent again";
  co_return boost::json::serialize(made);
}

task<result<std::string>> failed_answer(http_session& session,
                                        inquiry_verb verb) {
  auto is_list = verb == inquiry_verb::list;
  auto query = parse_failed_query(session.request().query, is_list);
  if (!query)
    co_return query.error();
  auto steps = co_await plan_steps(session, verb, *query);
  if (!steps)
    co_return steps.error();
  if (is_list)
    co_return co_await list_failed(session, std::move(*steps),
                                   query->limit.value_or(failed_page_max));
  co_return co_await change_failed(session, std::move(*steps), query->offset);
}

} // namespace

task<> handle_failed(http_session& session) {
  auto verb = session.method() == "GET"    ? inquiry_verb::list
              : session.method() == "POST" ? inquiry_verb::retry
                                           : inquiry_verb::drop;
  auto text = co_await failed_answer(session, verb);
  if (!text)
    co_return co_await session.fail(text.error());
  if (verb != inquiry_verb::retry)
    co_return co_await session.answer_uncached("application/json", *text);
  add_header(session.begin(202), "Content-Type", "application/json");
  co_await session.finish(*text);
}

} // namespace eventd::runtime
