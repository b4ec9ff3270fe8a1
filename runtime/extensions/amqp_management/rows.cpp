// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/amqp_management/rows.hpp"

namespace eventd::runtime::management {

using actors::to_stored;

namespace {

void add_queue(json::object& out, const actors::queue_spec& queue) {
  out["type"] = queue.is_quorum() ? "quorum" : "classic";
  out["exclusive"] = !queue.connection.empty();
  out["arguments"] = queue.arguments;
  if (const auto& limit = queue.rules.delivery_limit)
    out["delivery_limit"] = *limit;
  else if (queue.is_quorum())
    out["delivery_limit"] = "unlimited";
}

void add_exchange(json::object& out, const actors::exchange_spec& exchange) {
  auto type = actors::exchange_types.at(static_cast<size_t>(exchange.type));
  auto arguments = exchange.ignored_arguments;
  if (exchange.is_delayed)
    arguments["x-delayed-type"] = type;
  if (exchange.alternate)
    arguments["alternate-exchange"] = to_stored(*exchange.alternate);
  out["type"] = exchange.is_delayed ? actors::delayed_exchange_type : type;
  out["internal"] = exchange.is_internal;
  out["arguments"] = std::move(arguments);
}

} // namespace

actors::target_ptr default_exchange_target() {
  auto target = std::make_shared<actors::route_target>();
  target->exchange.emplace();
  return target;
}

void add_bindings(rows& out, const actors::topology& routes, const vhost& host,
                  const actors::target_ptr& to) {
  auto all = routes.bindings_of(*to);
  if (to->queue)
    all.push_back(std::make_shared<actors::queue_binding>(
      actors::queue_binding{"", to->spec().name}));
  std::ranges::sort(
    all, {}, [](const auto& x) { return std::tie(x->exchange, x->key); });
  for (auto& binding : all)
    out.push_back({{}, &host, to, std::move(binding)});
}

void add_rows(rows& out, const actors::topology& routes, const vhost& host,
              listed what) {
  auto all = routes.targets(host.space);
  if (what == listed::exchanges) {
    std::erase_if(all, [](const auto& x) {
      return x->queue || actors::built_in_exchange(x->spec().name);
    });
    all.push_back(default_exchange_target());
    for (const auto* name :
         {"amq.direct", "amq.fanout", "amq.headers", "amq.match", "amq.topic"})
      all.push_back(routes.exchange(host.space, name));
    std::ranges::sort(all, {},
                      [](const auto& x) { return std::tie(x->spec().name); });
  }
  for (const auto& target : all) {
    if (what == listed::bindings)
      add_bindings(out, routes, host, target);
    else if (target->queue || what == listed::exchanges)
      out.push_back({{}, &host, target});
  }
}

json::object show(const row& item) {
  if (!item.target)
    return item.fields;
  const auto& target = *item.target;
  auto name = to_stored(item.name());
  auto host = to_stored(item.host->name);
  if (const auto& x = item.binding)
    return {{"source", to_stored(x->exchange)},
            {"vhost", host},
            {"destination", name},
            {"destination_type", target.queue ? "queue" : "exchange"},
            {"routing_key", to_stored(x->key)},
            {"arguments", x->arguments},
            {"properties_key", properties_key(*x)}};
  json::object out{{"name", name},
                   {"vhost", host},
                   {"durable", target.spec().is_durable},
                   {"auto_delete", target.spec().auto_deletes}};
  if (const auto& x = target.policies.policy)
    out["policy"] = to_stored(x->name);
  if (const auto& x = target.policies.operator_policy)
    out["operator_policy"] = to_stored(x->name);
  if (target.exchange)
    add_exchange(out, *target.exchange);
  if (target.queue) {
    add_queue(out, *target.queue);
    out["effective_policy_definition"] = target.policies.definition();
  }
  return out;
}

void add_figures(json::object& out, const actors::queue_report& report) {
  out["messages"] = report.ready + report.open + report.held_letters;
  if (report.held_letters > 0)
    out["messages_dlx"] = report.held_letters;
  out["messages_ready"] = report.ready;
  out["messages_unacknowledged"] = report.open;
  auto& stats = out["message_stats"].emplace_object();
  auto add = [&](const std::string& key, uint64_t count, uint64_t in_1000_s) {
    stats[key] = count;
    stats[key + "_details"].emplace_object()["rate"]
      = static_cast<double>(in_1000_s) / 1'000;
  };
  add("publish", report.published, report.publish_rate);
  add("deliver_get", report.delivered, report.deliver_rate);
  add("ack", report.acked, report.ack_rate);
}

std::string connection_title(const actors::client_name& client) {
  return client.host + ':' + std::to_string(client.port) + " -> "
         + client.connection;
}

json::array show_consumers(const row& queue,
                           const actors::queue_report& report) {
  json::array all;
  for (const auto& x : report.receivers) {
    if (!x.is_consumer)
      continue;
    const auto& client = x.who.client;
    auto title = connection_title(client);
    json::object channel{
      {"name", title + " (" + std::to_string(x.who.channel) + ')'},
      {"number", x.who.channel},
      {"connection_name", title},
      {"user", to_stored(client.user)},
      {"peer_host", client.host},
      {"peer_port", client.port},
      {"node", node_title(client.node)}};
    json::object source{{"name", to_stored(queue.name())},
                        {"vhost", to_stored(queue.host->name)}};
    json::object arguments;
    if (x.priority != 0)
      arguments["x-priority"] = x.priority;
    all.push_back(
      json::object{{"consumer_tag", to_stored(x.who.tag)},
                   {"queue", source},
                   {"channel_details", channel},
                   {"arguments", arguments},
                   {"ack_required", !x.who.no_ack},
                   {"prefetch_count", x.who.prefetch},
                   {"exclusive", x.is_exclusive},
                   {"active", x.is_active},
                   {"activity_status", x.is_active ? "up" : "waiting"}});
  }
  return all;
}

} // namespace eventd::runtime::management
