// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Lists the events that wait for their time, and gets, sends or cancels one.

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
  scheduled_query made;
  for (const auto& x : parameters) {
    if (names_one && (x.name == "id" || x.name == "source")) {
      (x.name == "id" ? made.id : made.source) = x.value;
    } else if (!names_one && x.name == "from") {
      auto key = parse_token(x.value);
      if (!key)
        return failure{ec::invalid_request,
                       "parameter from must be the one in next of a page",
                       x.name};
      made.from = *key;
    } else if (!names_one && x.name == "limit") {
      made.limit = parse_number(x.value).value_or(0);
      if (made.limit == 0 || made.limit > scheduled_page_max)
        return failure{ec::invalid_request,
                       "parameter limit must be a number from 1 to 10000",
                       x.name};
    } else {
      return unknown_parameter(x);
    }
  }
  if (names_one && (made.id.empty() || made.source.empty()))
    return failure{ec::invalid_request,
                   "name the event with the parameters id and source",
                   made.id.empty() ? "id" : "source"};
  return made;
}

/// Returns the fields that follow the items.
task<result<boost::json::object>> scheduled_page(bus& on, item_list& items,
                                                 std::string channel,
                                                 scheduled_query what) {
  boost::json::object made;
  size_t reads = 0;
  do {
    EVENTD_CO_TRY(co_await items.make_room(what.limit));
    auto part = EVENTD_CO_TRY(
      co_await list_scheduled(on, channel, what.from, what.limit));
    for (const auto& x : part.events) {
      boost::json::object item;
      add_scheduled(item, x);
      items.add(item);
    }
    made["total"] = part.total;
    what.from = part.next;
    what.limit -= std::min<uint64_t>(what.limit, part.events.size());
  } while (what.from != due_key{} && what.limit > 0
           && ++reads < scheduled_page_reads_max);
  if (what.from != due_key{})
    made["next"] = {{"from", token_of(what.from)}};
  co_return made;
}

task<result<actors::listed_event>> act_on_named(http_session& session,
                                                actors::schedule_verb verb) {
  std::string key{session.request().key};
  if (verb == actors::schedule_verb::send)
    EVENTD_CO_TRY(session.caller()->check(access::on_events("delete", key)));
  auto query
    = EVENTD_CO_TRY(parse_scheduled_query(session.request().query, true));
  actors::schedule_request what{verb, {}, {}, 0, query.source, query.id};
  has_left_check has_left = [&session] { return session.has_client_hung_up(); };
  auto event = co_await act_on_scheduled(session.bus(), key, what, has_left);
  if (event)
    co_return event;
  auto why = event.error();
  if (why == ec::not_found && !why.field.empty()
      && (what.id + what.source).find('+') != std::string::npos)
    why.detail += "; a + in the query is a plus, so write a space as %20";
  co_return why;
}

} // namespace

task<> handle_scheduled(http_session& session) {
  if (session.method() == "DELETE")
    co_return co_await handle_scheduled_event(session);
  auto query = parse_scheduled_query(session.request().query, false);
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
  auto event = co_await act_on_named(session, verb);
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
    cloudevents::add_amqp_extension(extra, event->whole[0], true, 0);
    text.pop_back();
    cloudevents::append_json(text += R"(,"event":)", event->whole[0], extra);
    text += '}';
  }
  co_await session.answer_uncached("application/json", std::move(text));
}

} // namespace eventd::runtime
