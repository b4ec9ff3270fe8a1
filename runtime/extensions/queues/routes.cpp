// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/queues/routes.hpp"

#include <boost/json/serialize.hpp>

#include "actors/base/text/utf8.hpp"
#include "actors/extensions/queue/field_table.hpp"
#include "actors/extensions/queue/queue_inspector.hpp"
#include "actors/extensions/queue/queue_status.hpp"
#include "runtime/extensions/queues/connections.hpp"
#include "runtime/extensions/queues/messages.hpp"
#include "runtime/gateway/http/http_session.hpp"
#include "storage/model/base64.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {
namespace queue_routes {

using boost::json::object;

constexpr uint64_t page_default = 100;

/// The part of a body that a list shows, and a single message.
constexpr size_t listed_body_bytes = 1'024;
constexpr size_t single_body_bytes = size_t{64} << 10;

struct parameters {
  std::map<std::string, std::optional<uint64_t>> numbers;
  std::map<std::string, std::string> texts;
};

/// Refuses other names. A caller who sends dryRun does not want a real move.
result<parameters> parse(const http_session& session,
                         std::initializer_list<std::string_view> numbers,
                         std::initializer_list<std::string_view> texts = {}) {
  auto all = EVENTD_TRY(split_query(session.request().query));
  parameters given;
  for (const auto& x : all) {
    auto is_text = std::ranges::count(texts, x.name) > 0;
    if (!is_text && std::ranges::count(numbers, x.name) == 0)
      return unknown_parameter(x);
    if (x.value.empty() || (x.name == "limit" && x.value == "0"))
      return failure{ec::invalid_request,
                     "parameter " + x.name + " needs a value"
                       + (x.value.empty() ? "" : " above 0"),
                     x.name};
    if (is_text)
      given.texts[x.name] = x.value;
    else if (auto number = number_in(x))
      given.numbers[x.name] = *number;
    else
      return number.error();
  }
  return given;
}

task<result<actors::target_ptr>> queue_of(http_session& session) {
  const auto& request = session.request();
  return look_up_queue(session.bus(), std::string{request.namespace_name},
                       std::string{request.name});
}

task<result<actors::queue_answer>>
ask(http_session& session, actors::queue_verb verb, actors::peek_query query) {
  EVENTD_CO_ASSIGN(auto queue, co_await queue_of(session));
  actors::queue_request request{.to = queue, .verb = verb, .peek = query};
  co_return co_await call_queue(session.bus(), request);
}

/// Answers with what `work` returns.
task<> respond(http_session& session, task<result<object>> work) {
  if (session.method() == "GET")
    if (auto ok = co_await session.reserve_answer(); !ok)
      co_return co_await session.fail_as_node(ok.error());
  auto answer = co_await std::move(work);
  if (!answer)
    co_return co_await session.fail(answer.error());
  auto sending = session.answer_uncached(
    "application/json", boost::json::serialize(std::exchange(*answer, {})));
  co_await std::move(sending);
}

// -- messages -----------------------------------------------------------------

void add_body(object& item, std::string_view body, size_t bytes_max) {
  item["bodyBytes"] = body.size();
  item["truncated"] = body.size() > bytes_max;
  // A cut inside a character must not make a text look binary.
  auto size = std::min(body.size(), bytes_max);
  while (size < body.size() && size + 3 > bytes_max
         && (body[size] & 0xc0) == 0x80)
    --size;
  if (auto text = body.substr(0, size);
      actors::is_utf8(text) && text.find('\0') == text.npos)
    item["body"] = text;
  else
    item["bodyBase64"] = to_base64(body.substr(0, bytes_max));
}

object message_to_json(const actors::peeked_message& peeked,
                       size_t body_bytes) {
  auto event = peeked.delivery.event[0];
  std::string memory;
  auto message = actors::envelope::of(event, memory);
  std::string_view state = "ready";
  if (peeked.state != actors::message_state::ready)
    state = peeked.state == actors::message_state::open ? "unacknowledged"
                                                        : "dying";
  object item{{"offset", peeked.delivery.offset},
              {"storedAt", to_rfc3339(peeked.stored_ms)},
              {"state", state},
              {"returns", peeked.delivery.returns},
              {"exchange", actors::to_stored(message.exchange)},
              {"routingKey", actors::to_stored(message.key)},
              {"properties", properties_to_json(message.parsed())}};
  add_body(item, actors::body_of(event, message), body_bytes);
  return item;
}

task<result<object>> list_messages(http_session& session) {
  EVENTD_CO_ASSIGN(auto given, parse(session, {"limit", "skip"}));
  actors::peek_query query{given.numbers["limit"].value_or(page_default),
                           given.numbers["skip"].value_or(0)};
  if (query.skip >= limits::peek_depth_max)
    co_return failure{ec::invalid_request,
                      "a list has only the first "
                        + std::to_string(limits::peek_depth_max)
                        + " messages; name a later one by its offset",
                      "skip"};
  EVENTD_CO_ASSIGN(auto found,
                   co_await ask(session, actors::queue_verb::peek, query));
  object page;
  auto& items = page["items"].emplace_array();
  for (const auto& message : found.messages)
    items.push_back(message_to_json(message, listed_body_bytes));
  if (auto next = query.skip + items.size();
      !items.empty() && next < std::min(found.count, limits::peek_depth_max))
    page["next"] = object{{"skip", next}};
  page["total"] = found.count;
  co_return page;
}

task<result<actors::queue_answer>> find_message(http_session& session) {
  auto given = parse(session, {});
  EVENTD_CO_ASSIGN(
    auto offset, given
                   ? number_in({"offset", std::string{session.request().item}})
                   : given.error());
  actors::peek_query query{.count = 1, .only = offset};
  co_return co_await ask(session, actors::queue_verb::peek, query);
}

task<result<object>> show_message(http_session& session) {
  EVENTD_CO_ASSIGN(auto found, co_await find_message(session));
  auto item = message_to_json(found.messages.front(), single_body_bytes);
  for (const auto& holder : found.report().receivers)
    item["holder"] = actors::receiver_to_json(holder);
  co_return item;
}

task<result<object>> purge(http_session& session) {
  if (auto query = session.request().query; !query.empty())
    co_return failure{ec::invalid_request, "this request takes no parameter",
                      std::string{query}};
  EVENTD_CO_ASSIGN(auto done,
                   co_await ask(session, actors::queue_verb::purge, {}));
  co_return object{{"purged", done.count}};
}

// -- moves --------------------------------------------------------------------

access::action publishing_to(const http_session& session,
                             std::string_view name) {
  auto action = session.action();
  action.subresource = "events";
  action.name = name;
  return action;
}

object move_to_json(const move_outcome& done) {
  object answer{{"moved", done.moved}, {"left", done.left}};
  auto& targets = answer["targets"].emplace_array();
  for (const auto& [name, x] : done.targets) {
    object item{{"queue", actors::to_stored(name)},
                {"moved", x.moved},
                {"stayed", x.stayed}};
    if (x.problem)
      item["error"] = x.problem->detail;
    targets.push_back(std::move(item));
  }
  if (done.problem)
    answer["error"] = done.problem->detail;
  if (done.before)
    answer["next"] = object{{"before", *done.before}};
  return answer;
}

task<result<object>> run_move(http_session& session) {
  EVENTD_CO_ASSIGN(auto given,
                   parse(session, {"offset", "before"}, {"all", "to"}));
  auto only = given.numbers["offset"];
  if (given.texts["all"] != (only ? "" : "true"))
    co_return failure{ec::invalid_request, "name either an offset or all=true",
                      "offset"};
  EVENTD_CO_ASSIGN(auto from, co_await queue_of(session));
  move_order order{from,
                   actors::from_stored(given.texts["to"]),
                   {.before = given.numbers["before"], .only = only}};
  order.check = [&session](const std::string& name) {
    return session.caller()->check(publishing_to(session, name));
  };
  auto done = co_await move_messages(session.bus(), order);
  for (const auto& [name, x] : done.targets)
    if (x.moved > 0)
      session.caller()->note_change(
        publishing_to(session, actors::object_name_for(name)), 200,
        "moved " + std::to_string(x.moved) + " from " + from->log_key);
  if (done.problem && done.moved == 0)
    co_return *done.problem;
  co_return move_to_json(done);
}

// -- clients ------------------------------------------------------------------

task<result<object>> list_consumers(http_session& session) {
  EVENTD_CO_ASSIGN(auto given, parse(session, {"limit"}));
  actors::peek_query query{std::min(given.numbers["limit"].value_or(UINT64_MAX),
                                    limits::listed_clients_max)};
  EVENTD_CO_ASSIGN(auto found,
                   co_await ask(session, actors::queue_verb::inspect, query));
  boost::json::array items;
  for (const auto& x : found.report().receivers) {
    auto item = actors::receiver_to_json(x);
    if (x.is_consumer)
      item["state"] = x.is_active ? "active" : "standby";
    else
      item["state"] = x.who.tag.empty() ? "polling" : "cancelled";
    item["prefetch"] = x.who.prefetch;
    item["priority"] = x.priority;
    item["exclusive"] = x.is_exclusive;
    item["noAck"] = x.who.no_ack;
    if (x.open > 0)
      item["heldOffset"] = x.offset;
    items.push_back(std::move(item));
  }
  auto total = std::max<uint64_t>(found.report().consumers, items.size());
  co_return object{{"items", std::move(items)}, {"total", total}};
}

object connection_to_json(const actors::connection_report& x) {
  auto item = actors::client_to_json(x.client);
  item["namespace"] = x.space;
  item["vhost"] = actors::to_stored(x.virtual_host);
  item["state"] = x.state;
  item["channels"] = x.channels;
  item["connectedAt"] = to_rfc3339(x.connected_ms);
  item["tls"] = x.has_tls;
  item["heartbeat"] = x.heartbeat_s;
  item["clientProperties"] = actors::table_to_json(x.properties);
  return item;
}

task<result<object>> list_connections(http_session& session) {
  EVENTD_CO_ASSIGN(auto given,
                   parse(session, {"limit"}, {"after", "connection"}));
  actors::connection_query query{
    std::string{session.request().namespace_name}, given.texts["connection"],
    given.texts["after"], given.numbers["limit"].value_or(0)};
  auto found = co_await ask_connections(session.bus(), query);
  object page;
  auto& items = page["items"].emplace_array();
  for (const auto& x : found.items)
    items.push_back(connection_to_json(x));
  page["total"] = found.total;
  auto& missing = page["missingNodes"].emplace_array();
  for (const auto& [node, why] : found.missing)
    missing.push_back(object{{"node", node}, {"error", why}});
  if (!found.next.empty())
    page["next"] = object{{"after", found.next}};
  co_return page;
}

task<result<object>> disconnect(http_session& session) {
  EVENTD_CO_ASSIGN(auto given, parse(session, {}, {"reason"}));
  std::string space{session.request().namespace_name};
  std::string id{session.request().name};
  auto reason = actors::readable(given.texts["reason"]);
  EVENTD_CO_TRY(co_await close_connection(session.bus(), space, id, reason));
  co_return object{{"closed", true}};
}

} // namespace queue_routes
} // namespace

task<> handle_purge(http_session& session) {
  return queue_routes::respond(session, queue_routes::purge(session));
}

task<> handle_move(http_session& session) {
  return queue_routes::respond(session, queue_routes::run_move(session));
}

task<> handle_consumers(http_session& session) {
  return queue_routes::respond(session, queue_routes::list_consumers(session));
}

task<> handle_connections(http_session& session) {
  return queue_routes::respond(session,
                               queue_routes::list_connections(session));
}

task<> handle_disconnect(http_session& session) {
  return queue_routes::respond(session, queue_routes::disconnect(session));
}

task<> handle_messages(http_session& session) {
  return queue_routes::respond(session, queue_routes::list_messages(session));
}

task<> handle_message(http_session& session) {
  return queue_routes::respond(session, queue_routes::show_message(session));
}

task<> handle_message_body(http_session& session) {
  if (auto ok = co_await session.reserve_answer(); !ok)
    co_return co_await session.fail_as_node(ok.error());
  auto found = co_await queue_routes::find_message(session);
  if (!found)
    co_return co_await session.fail(found.error());
  auto event = found->messages.front().delivery.event[0];
  std::string memory;
  // With the publisher's content type, a browser could run it as our page.
  auto sending = session.answer_uncached(
    "application/octet-stream",
    actors::body_of(event, actors::envelope::of(event, memory)));
  found->messages.clear();
  co_await std::move(sending);
}

} // namespace eventd::runtime
