// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Lists delayed events, and gets, sends or cancels one.

#include <string>

#include <boost/json/serialize.hpp>

#include "runtime/base/cloudevents/amqp_extension.hpp"
#include "runtime/gateway/bus/later.hpp"
#include "runtime/gateway/http/http_session.hpp"
#include "runtime/gateway/rest/item_list.hpp"
#include "runtime/gateway/rest/routes.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

namespace {

constexpr uint64_t scheduled_page_default = 1'000;
constexpr uint64_t scheduled_page_max = 10'000;

/// Each read takes up to 1 MiB of events, so a page of large ones ends early.
constexpr size_t scheduled_page_reads_max = 32;

struct scheduled_query {
  std::string id;
  std::string source;
  due_key from;
  uint64_t limit = scheduled_page_default;
};

std::string token_of(const due_key& x) {
  return std::to_string(x.due_ms) + '-' + std::to_string(x.index) + '-'
         + std::to_string(x.item);
}

std::optional<due_key> parse_token(std::string_view text) {
  auto due_ms = parse_number(take_word(text, '-'));
  auto index = parse_number(take_word(text, '-'));
  auto item = parse_number(text);
  if (!due_ms || !index || !item || *due_ms > INT64_MAX || *item > UINT32_MAX)
    return {};
  return due_key{static_cast<int64_t>(*due_ms), *index,
                 static_cast<uint32_t>(*item)};
}

result<scheduled_query> parse_scheduled_query(std::string_view query,
                                              bool names_one) {
  auto parameters = EVENTD_TRY(split_query(query));
  scheduled_query parsed;
  for (const auto& given : parameters) {
    if (names_one && (given.name == "id" || given.name == "source")) {
      (given.name == "id" ? parsed.id : parsed.source) = given.value;
    } else if (!names_one && given.name == "from") {
      auto key = parse_token(given.value);
      if (!key)
        return failure{ec::invalid_request,
                       "parameter from must be the one in next of a page",
                       given.name};
      parsed.from = *key;
    } else if (!names_one && given.name == "limit") {
      parsed.limit = parse_number(given.value).value_or(0);
      if (parsed.limit == 0 || parsed.limit > scheduled_page_max)
        return failure{ec::invalid_request,
                       "parameter limit must be a number from 1 to 10000",
                       given.name};
    } else {
      return unknown_parameter(given);
    }
  }
  if (names_one && (parsed.id.empty() || parsed.source.empty()))
    return failure{ec::invalid_request,
                   "name the event with the parameters id and source",
                   parsed.id.empty() ? "id" : "source"};
  return parsed;
}

/// Returns the fields that follow the items.
task<result<boost::json::object>> scheduled_page(bus& on, item_list& items,
                                                 std::string channel,
                                                 scheduled_query query) {
  boost::json::object rest;
  size_t reads = 0;
  do {
    EVENTD_CO_TRY(co_await items.make_room(query.limit));
    EVENTD_CO_ASSIGN(
      auto part, co_await list_scheduled(on, channel, query.from, query.limit));
    for (const auto& event : part.events) {
      boost::json::object item;
      add_scheduled(item, event);
      items.add(item);
    }
    rest["total"] = part.total;
    query.from = part.next;
    query.limit -= std::min<uint64_t>(query.limit, part.events.size());
  } while (query.from != due_key{} && query.limit > 0
           && ++reads < scheduled_page_reads_max);
  if (query.from != due_key{})
    rest["next"] = {{"from", token_of(query.from)}};
  co_return rest;
}

task<result<actors::listed_event>> act_on_named(http_session& session,
                                                actors::schedule_verb verb,
                                                std::string_view text) {
  std::string key{session.request().key};
  if (verb == actors::schedule_verb::send)
    EVENTD_CO_TRY(session.caller()->check(access::on_events("delete", key)));
  EVENTD_CO_ASSIGN(auto query, parse_scheduled_query(text, /*names_one=*/true));
  actors::schedule_request request{verb, {}, {}, 0, query.source, query.id};
  has_left_check has_left = [&session] { return session.has_client_hung_up(); };
  co_return co_await act_on_scheduled(session.bus(), key, request, has_left);
}

} // namespace

task<> handle_scheduled(http_session& session) {
  if (session.method() == "DELETE")
    co_return co_await handle_scheduled_event(session);
  auto query
    = parse_scheduled_query(session.request().query, /*names_one=*/false);
  if (!query)
    co_return co_await session.fail(query.error());
  std::string key{session.request().key};
  item_list items{session};
  auto rest = co_await scheduled_page(session.bus(), items, key, *query);
  co_await items.end(std::move(rest));
}

task<> handle_scheduled_event(http_session& session) {
  using actors::schedule_verb;
  auto verb = session.method() == "DELETE" ? schedule_verb::cancel
              : session.method() == "POST" ? schedule_verb::send
                                           : schedule_verb::get;
  auto event = co_await act_on_named(session, verb, session.request().query);
  if (auto spaced = with_plus_as_space(session.request().query);
      spaced && !event && is_unknown_event(event.error()))
    event = co_await act_on_named(session, verb, *spaced);
  if (!event)
    co_return co_await session.fail(event.error());
  boost::json::object item;
  if (verb != schedule_verb::get)
    item[verb == schedule_verb::send ? "sent" : "cancelled"] = true;
  add_scheduled(item, *event);
  auto text = boost::json::serialize(item);
  // Parsing the event would change its numbers.
  if (!event->whole.empty()) {
    cloudevents::extra_attributes extra;
    cloudevents::add_amqp_extension(extra, event->whole[0], /*is_json=*/true,
                                    /*place=*/0);
    text.pop_back();
    cloudevents::append_json(text += R"(,"event":)", event->whole[0], extra);
    text += '}';
  }
  co_await session.answer_uncached("application/json", std::move(text));
}

} // namespace eventd::runtime
