// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The overview, consumers and connections.

#include "runtime/base/net/response.hpp"
#include "runtime/extensions/amqp_management/handlers.hpp"
#include "runtime/extensions/queues/connections.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime::management {

using actors::to_stored;

namespace {

/// About what a connection or a consumer takes as JSON in memory.
constexpr size_t client_row_bytes = 2'048;

access::action on_connections(std::string_view verb, std::string_view space) {
  return {verb, "eventd.dev", "connections", "", space};
}

bool is_own(const call& request, const actors::connection_report& x) {
  return request.caller().account() && x.client.user == request.user()
         && request.caller().has_permission(x.space);
}

json::object show_connection(const actors::connection_report& x) {
  json::object fields{
    {"name", connection_title(x.client)},
    {"vhost", x.virtual_host.empty() ? "/" : to_stored(x.virtual_host)},
    {"user", to_stored(x.client.user)},
    {"peer_host", x.client.host},
    {"peer_port", x.client.port},
    {"node", node_title(x.client.node)},
    {"state", x.state},
    {"channels", x.channels},
    {"type", "network"},
    {"protocol", "AMQP 0-9-1"},
    {"ssl", x.has_tls},
    {"timeout", x.heartbeat_s},
    {"frame_max", x.frame_bytes_max},
    {"connected_at", x.connected_ms},
    {"client_properties", actors::table_to_json(x.properties)}};
  if (!x.client.name.empty())
    fields["user_provided_name"] = to_stored(x.client.name);
  return fields;
}

/// Returns the AMQP ports of this node.
json::array show_listeners(const call& request) {
  json::array items;
  for (const auto& x : request.shared().options.listeners)
    if (x.protocol == request.session.protocol().amqp && sees_nodes(request))
      items.push_back(json::object{
        {"node", node_title(request.hub().node())},
        {"protocol", x.kind == listener_kind::tls ? "amqp/ssl" : "amqp"},
        {"ip_address", x.host},
        {"port", x.port}});
  return items;
}

/// Calls `take` for the connections that fit the path, if the caller may see
/// them.
answering
each_connection(call& request,
                std::function<void(const actors::connection_report&)> take) {
  auto name = request.part("name");
  actors::connection_query query{request.host ? request.host->space : "",
                                 name.substr(name.rfind(' ') + 1)};
  do {
    auto page = co_await ask_connections(request.bus(), query);
    if (!name.empty() && page.items.empty() && !page.missing.empty())
      co_return failure{ec::not_ready, "a node does not answer: "
                                         + page.missing.begin()->second};
    for (const auto& [node, why] : page.missing)
      request.warnings = {"the connections of node " + std::to_string(node)
                          + " are missing: " + why};
    for (const auto& x : page.items)
      if ((name.empty() || name == connection_title(x.client))
          && (request.has_tag(monitoring) || is_own(request, x)
              || request.caller().may(on_connections("get", x.space))))
        take(x);
    query.after = page.next;
  } while (!query.after.empty());
  co_return result<void>{};
}

} // namespace

task<result<std::map<const vhost*, actors::queue_report>>>
add_up(call& request, const rows& queues) {
  using report = actors::queue_report;
  std::map<const vhost*, report> sums;
  auto ok = co_await request.inspect(queues, 0, [&](size_t i, const auto& one) {
    if (!one && one.error() != ec::not_found)
      request.warnings = {"the sums lack queues that are down"};
    if (one)
      for (auto* sum : {&sums[queues[i].host], &sums[nullptr]})
        for (auto field :
             {&report::ready, &report::open, &report::consumers,
              &report::published, &report::delivered, &report::acked,
              &report::publish_rate, &report::deliver_rate, &report::ack_rate})
          sum->*field += (*one).*field;
  });
  if (!ok)
    co_return ok.error();
  co_return sums;
}

answering get_overview(call& request) {
  auto exchanges
    = co_await request.collect(listed::exchanges, request.has_tag(monitoring));
  if (!exchanges)
    co_return exchanges.error();
  auto queues
    = co_await request.collect(listed::queues, request.has_tag(monitoring));
  if (!queues)
    co_return queues.error();
  EVENTD_CO_ASSIGN(auto sums, co_await add_up(request, *queues));
  uint64_t connections = 0;
  uint64_t channels = 0;
  co_await each_connection(request, [&](const auto& x) {
    ++connections;
    channels += x.channels;
  });
  json::object messages;
  add_figures(messages, sums[nullptr]);
  auto rates = messages["message_stats"];
  messages.erase("message_stats");
  json::object objects{{"connections", connections},
                       {"channels", channels},
                       {"consumers", sums[nullptr].consumers},
                       {"exchanges", exchanges->size()},
                       {"queues", queues->size()}};
  json::object fields{{"product_name", "eventd"},
                      {"product_version", request.shared().wiring.version},
                      {"rabbitmq_version", rabbitmq_version},
                      {"management_version", rabbitmq_version},
                      {"cluster_name", "eventd"},
                      {"node", node_title(request.hub().node())},
                      {"rates_mode", "basic"},
                      {"disable_stats", false},
                      {"enable_queue_totals", false},
                      {"listeners", show_listeners(request)},
                      {"message_stats", rates},
                      {"queue_totals", messages},
                      {"object_totals", objects}};
  co_return co_await request.send(std::move(fields));
}

answering get_whoami(call& request) {
  json::array tags;
  if (const auto* account = request.caller().account())
    tags = json::array(account->tags.begin(), account->tags.end());
  else
    tags.emplace_back(request.caller().may(on_kind("update", actors::user_kind))
                        ? administrator
                        : any_tag);
  return request.send({{"name", to_stored(request.user())}, {"tags", tags}});
}

/// NServiceBus takes stream_queue as a sign that quorum queues are complete.
answering get_feature_flags(call& request) {
  rows items;
  for (const auto* name : {"implicit_default_bindings", "quorum_queue",
                           "stream_queue", "virtual_host_metadata"})
    items.push_back({json::object{
      {"name", name}, {"state", "enabled"}, {"stability", "required"}}});
  return request.send_list(std::move(items));
}

answering get_consumers(call& request) {
  auto sees_all = !request.host && request.has_tag(monitoring);
  EVENTD_CO_ASSIGN(auto queues,
                   co_await request.collect(listed::queues, sees_all));
  rows items;
  auto ok = co_await request.inspect(
    queues, limits::listed_clients_max, [&](size_t i, const auto& report) {
      const auto& queue = queues[i];
      if (report
          && (sees_all
              || request.may(
                any_tag, amqp::action_on(*queue.target, "get", "consumers"))))
        for (auto& consumer : show_consumers(queue, *report))
          items.push_back({std::move(consumer.get_object())});
    });
  if (ok)
    ok = co_await request.keep(items.size() * client_row_bytes);
  if (!ok)
    co_return ok;
  co_return co_await request.send_list(std::move(items));
}

answering get_connections(call& request) {
  rows items;
  auto ok = co_await request.keep(0);
  if (ok)
    ok = co_await each_connection(
      request, [&](const auto& x) { items.push_back({show_connection(x)}); });
  if (ok)
    ok = co_await request.keep(items.size() * client_row_bytes);
  if (!ok)
    co_return ok;
  if (request.path.contains("name"))
    co_return co_await request.send_first(items);
  co_return co_await request.send_list(std::move(items));
}

answering close_connections(call& request) {
  const auto& host = *request.host;
  actors::connection_query query{host.space};
  do {
    auto page = co_await ask_connections(request.bus(), query);
    auto ok = co_await for_each_index(
      request.bus(), page.items.size(), [&](size_t i) -> answering {
        // If this fails, the connection still loses its permissions.
        co_await close_connection(request.bus(), host.space,
                                  page.items[i].client.connection,
                                  "vhost '" + host.name + "' is deleted");
        co_return result<void>{};
      });
    if (!ok)
      co_return ok;
    query.after = page.next;
  } while (!query.after.empty());
  co_return result<void>{};
}

answering delete_connection(call& request) {
  result<actors::connection_report> found = no_such_object();
  auto ok
    = co_await each_connection(request, [&](const auto& x) { found = x; });
  if (!ok || !found)
    co_return ok ? found.error() : ok;
  auto what = on_connections("delete", found->space);
  what.name = found->client.connection;
  if (!is_own(request, *found))
    ok = request.check(administrator, what);
  std::string reason{request.session.header("x-reason")};
  if (reason.empty())
    reason = "Closed via management plugin";
  if (ok)
    ok = co_await close_connection(request.bus(), found->space,
                                   found->client.connection, reason);
  if (ok)
    request.caller().note_change(what, 204, "by the management API");
  co_return co_await request.confirm(ok);
}

} // namespace eventd::runtime::management
