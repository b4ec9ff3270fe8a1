// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Queues, exchanges, bindings and messages.

#include <boost/json/serialize.hpp>

#include "actors/base/protocol/connections.hpp"
#include "actors/base/text/utf8.hpp"
#include "actors/kind/messaging/channel.hpp"
#include "runtime/extensions/amqp_management/handlers.hpp"
#include "runtime/extensions/queues/messages.hpp"
#include "storage/model/base64.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime::management {

using actors::string_at, amqp::method_id;

namespace {

/// A get ends early with so many messages, or once its answer has this size.
constexpr uint64_t got_messages_max = 10'000;
constexpr size_t got_bytes_max = size_t{16} << 20;

constexpr auto publish_shape = std::to_array<member>({
  {"routing_key", form::key},
  {"properties", form::table, "{}"},
  {"payload", form::text},
  {"payload_encoding", form::text, R"("string")"},
});

constexpr auto get_shape = std::to_array<member>({
  {"count", form::number},
  {"ackmode", form::text},
  {"encoding", form::text, R"("auto")"},
  {"truncate", form::number, "null"},
});

bool is_about_queue(const call& request) {
  return request.part("list").starts_with('q');
}

/// Returns the queue or exchange with this name, or null.
actors::target_ptr find_target(const call& request, std::string_view name) {
  const auto& hub = request.hub();
  if (!is_about_queue(request))
    return name == "amq.default"
             ? default_exchange_target()
             : hub.routes.exchange(request.host->space, name);
  auto queue = hub.routes.queue(request.host->space, name);
  return queue && queue->object && !hub.has_ended(*queue) ? queue : nullptr;
}

result<void> check_target(const call& request, std::string_view verb,
                          std::string_view name) {
  return request.check(
    any_tag,
    on_kind(verb,
            is_about_queue(request) ? actors::queue_kind : actors::channel_kind,
            request.host->space, actors::object_name_for(name)));
}

/// Returns the bindings that fit all names in the path.
task<result<rows>> find_bindings(call& request) {
  result<rows> found;
  actors::target_ptr to;
  if (auto name = request.part("destination"); name.empty())
    found = co_await request.collect(listed::bindings);
  else if (auto ok = check_target(request, "get", name); !ok)
    found = ok.error();
  else
    to = find_target(request, name);
  if (!found)
    co_return found;
  auto source = request.part("source");
  auto key = request.part("key");
  // A script may have encoded the key only once.
  auto other_key
    = key.find_first_of("%~+") == key.npos ? percent_encoded(key, "+") : key;
  co_await request.bus().compute(2 * actors::filter_turn_steps, [&] {
    if (to)
      add_bindings(*found, request.hub().routes, *request.host, to);
    if (request.path.contains("source"))
      std::erase_if(*found, [&](const row& x) {
        return x.binding->exchange != source
               || (!key.empty() && properties_key(*x.binding) != other_key);
      });
  });
  EVENTD_CO_TRY(co_await request.keep(found->size() * sizeof(row)));
  co_return found;
}

std::string show_message(const amqp::local_client::message& got,
                         const json::object& wanted) {
  std::string_view body = got.body;
  if (wanted.contains("truncate"))
    body = body.substr(0, actors::number_at(wanted, "truncate"));
  // JSON needs six bytes for a control character.
  auto controls
    = std::ranges::count_if(body, [](unsigned char c) { return c < ' '; });
  auto is_text = wanted.at("encoding") == "auto" && actors::is_utf8(body)
                 && std::cmp_less(6 * controls, got_bytes_max);
  json::value properties
    = properties_to_json(actors::envelope{{}, {}, got.properties}.parsed());
  // As in RabbitMQ. With {}, the tables of rabbitmqadmin lack a column.
  if (properties.get_object().empty())
    properties.emplace_array();
  return json::serialize(
    json::object{{"payload_bytes", got.body.size()},
                 {"redelivered", got.is_redelivered},
                 {"exchange", actors::to_stored(got.exchange)},
                 {"routing_key", actors::to_stored(got.key)},
                 {"message_count", got.left},
                 {"properties", properties},
                 {"payload", is_text ? std::string{body} : to_base64(body)},
                 {"payload_encoding", is_text ? "string" : "base64"}});
}

/// Returns the method that settles all messages of a get.
result<amqp::method> settlement_of(const json::object& wanted) {
  auto mode = string_at(wanted, "ackmode");
  if (wanted.at("encoding") != "auto" && wanted.at("encoding") != "base64")
    return failure{ec::invalid_request, "encoding must be auto or base64"};
  if (mode == "ack_requeue_false")
    return amqp::method{.id = method_id::basic_ack, .multiple = true};
  if (mode == "ack_requeue_true" || mode == "reject_requeue_true"
      || mode == "reject_requeue_false")
    return amqp::method{.id = method_id::basic_nack,
                        .multiple = true,
                        .requeue = mode.ends_with("true")};
  return failure{ec::invalid_request,
                 "ackmode must be ack_requeue_true, ack_requeue_false, "
                 "reject_requeue_true or reject_requeue_false"};
}

} // namespace

answering list_targets(call& request) {
  auto what = is_about_queue(request)               ? listed::queues
              : request.part("list") == "exchanges" ? listed::exchanges
                                                    : listed::bindings;
  EVENTD_CO_ASSIGN(auto items, co_await request.collect(what));
  co_return co_await request.send_list(std::move(items));
}

answering get_target(call& request) {
  auto name = request.part("name");
  EVENTD_CO_TRY(check_target(request, "get", name));
  row item{{}, request.host, find_target(request, name)};
  if (!item.target)
    co_return no_such_object();
  if (!item.is_queue())
    co_return co_await request.send(show(item));
  // A scaler would take a queue without statistics for an empty one.
  auto report
    = co_await request.report_of(item.target, limits::listed_clients_max);
  if (!report)
    co_return report.error();
  auto fields = request.show_live(item, report);
  if (request.may(any_tag, amqp::action_on(*item.target, "get", "consumers")))
    fields["consumer_details"] = show_consumers(item, *report);
  co_return co_await request.send(std::move(fields));
}

answering put_target(call& request) {
  auto is_queue = is_about_queue(request);
  auto fields = is_queue ? shape{queue_shape} : exchange_shape;
  EVENTD_CO_ASSIGN(auto entry, co_await request.read(fields));
  auto is_new = !find_target(request, request.part("name"));
  auto id = is_queue ? method_id::queue_declare : method_id::exchange_declare;
  EVENTD_CO_TRY(co_await request.declare(id, entry));
  co_return co_await request.confirm(is_new);
}

answering delete_target(call& request) {
  auto name = request.part("name");
  EVENTD_CO_TRY(check_target(request, "delete", name));
  if (!find_target(request, name))
    co_return no_such_object();
  auto client = request.connect(request.host->name);
  auto id = is_about_queue(request) ? method_id::queue_delete
                                    : method_id::exchange_delete;
  co_return co_await request.confirm(
    co_await client.run({.id = id,
                         .queue = name,
                         .exchange = name,
                         .if_unused = request.option("if-unused") == "true",
                         .if_empty = request.option("if-empty") == "true"}));
}

answering purge_queue(call& request) {
  auto name = request.part("name");
  auto client = request.connect(request.host->name);
  co_return co_await request.confirm(
    co_await client.run({.id = method_id::queue_purge, .queue = name}));
}

// -- bindings -----------------------------------------------------------------

answering get_bindings(call& request) {
  EVENTD_CO_ASSIGN(auto found, co_await find_bindings(request));
  if (request.path.contains("key"))
    co_return co_await request.send_first(found);
  co_return co_await request.send_list(std::move(found));
}

answering post_binding(call& request) {
  auto is_queue = is_about_queue(request);
  request.path["destination_type"] = is_queue ? "queue" : "exchange";
  auto entry = co_await request.read(binding_shape);
  if (!entry)
    co_return entry.error();
  auto id = is_queue ? method_id::queue_bind : method_id::exchange_bind;
  EVENTD_CO_TRY(co_await request.declare(id, *entry));
  // The key must be that of the arguments as they are stored.
  auto table = encode_table(actors::object_at(*entry, "arguments")).value();
  auto key = properties_key(
    {"", bytes_at(*entry, "routing_key"), actors::table_to_json(table)});
  auto location = percent_encoded(request.part("destination")) + '/';
  for (auto c : key)
    location += c == '~' ? "~" : percent_encoded({&c, 1});
  co_return co_await request.confirm(true, location);
}

answering delete_binding(call& request) {
  auto found = co_await find_bindings(request);
  if (!found || found->empty())
    co_return found ? no_such_object() : found.error();
  auto id = is_about_queue(request) ? method_id::queue_unbind
                                    : method_id::exchange_unbind;
  co_return co_await request.confirm(
    co_await request.declare(id, show(found->front())));
}

// -- messages -----------------------------------------------------------------

answering publish_message(call& request) {
  auto entry = co_await request.read(publish_shape);
  EVENTD_CO_ASSIGN(auto properties, entry ? encode_properties(actors::object_at(
                                              *entry, "properties"))
                                          : entry.error());
  std::optional<std::string> body{string_at(*entry, "payload")};
  if (auto encoding = string_at(*entry, "payload_encoding");
      encoding != "string") {
    std::erase_if(*body, [](char c) { return c == '\n' || c == '\r'; });
    body = encoding == "base64" ? from_base64(*body) : std::nullopt;
  }
  if (!body)
    co_return failure{
      ec::invalid_request,
      "payload_encoding must be string or base64, and fit the payload"};
  auto client = request.connect(request.host->name);
  EVENTD_CO_ASSIGN(auto is_routed,
                   co_await client.publish({request.part("source"),
                                            bytes_at(*entry, "routing_key"),
                                            properties, std::move(*body)}));
  co_return co_await request.send({{"routed", is_routed}});
}

answering get_messages(call& request) {
  auto wanted = co_await request.read(get_shape);
  auto settlement = wanted ? settlement_of(*wanted) : wanted.error();
  if (!settlement)
    co_return settlement.error();
  auto ok = co_await request.keep(0);
  if (!ok)
    co_return ok;
  auto client = request.connect(request.host->name);
  std::string text = "[";
  for (auto left
       = std::min(actors::number_at(*wanted, "count"), got_messages_max);
       ok && left > 0 && text.size() < got_bytes_max; --left) {
    EVENTD_CO_ASSIGN(auto got, co_await client.get(request.part("name")));
    if (!got)
      break;
    const auto& message = got.value();
    auto before = text.size();
    co_await request.bus().compute(message.body.size(), [&] {
      text.append(before > 1 ? "," : "").append(show_message(message, *wanted));
    });
    ok = co_await request.keep(text.size() - before);
  }
  // If a large answer cannot be sent, its messages go back to the queue.
  if (ok)
    ok = co_await request.write(std::exchange(text, {}));
  if (ok)
    ok = co_await client.run(*settlement);
  if (ok)
    ok = co_await client.run({.id = method_id::channel_close});
  if (!ok)
    co_return ok;
  co_return co_await request.finish("]");
}

} // namespace eventd::runtime::management
