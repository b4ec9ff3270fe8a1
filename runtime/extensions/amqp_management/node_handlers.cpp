// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The nodes, their alarms and their health.

#include <boost/json/serialize.hpp>

#include "actors/cluster/fitness.hpp"
#include "runtime/extensions/amqp_management/handlers.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime::management {

namespace {

constexpr access::action reading_nodes{"get", "eventd.dev", "cluster"};

void add_usage(json::object& fields, std::optional<uint64_t> free_bytes,
               const actors::node_usage& usage) {
  if (free_bytes && *free_bytes != UINT64_MAX) {
    fields["disk_free"] = *free_bytes;
    fields["disk_free_limit"] = limits::disk_reserve_bytes;
    fields["disk_free_alarm"] = *free_bytes < limits::disk_reserve_bytes;
  }
  if (usage.memory_alarm_bytes == 0)
    return;
  fields["mem_used"] = usage.memory_bytes;
  fields["mem_limit"] = usage.memory_alarm_bytes;
  fields["mem_alarm"] = usage.has_memory_alarm;
  fields["uptime"] = usage.uptime_ms;
}

/// Returns the nodes that fit the path. Like RabbitMQ, it has no statistics of
/// a node that is away.
rows list_nodes(const call& request) {
  const auto& shared = request.shared();
  auto self = request.hub().node();
  auto nodes = shared.wiring.figures().peers;
  nodes[self] = true;
  auto fitness = shared.wiring.map ? shared.wiring.map->fitness() : nullptr;
  auto name = request.part("name");
  rows items;
  for (auto [node, is_connected] : nodes) {
    if (!name.empty() && name != node_title(node))
      continue;
    // Raft never lets two sides of a partition go on.
    json::object fields{{"name", node_title(node)},
                        {"type", "disc"},
                        {"running", is_connected},
                        {"partitions", json::array{}}};
    if (node == self) {
      add_usage(fields, shared.wiring.free_bytes(), shared.wiring.usage());
      fields["sockets_used"] = shared.clients.size();
      fields["sockets_total"] = shared.options.bounds.connections_max;
    } else if (is_connected && fitness && fitness->reports.contains(node)) {
      const auto& report = fitness->reports.at(node);
      add_usage(fields, report.free_bytes, report.usage);
    }
    items.push_back({std::move(fields)});
  }
  return items;
}

/// Fails if a node that this health check covers has an alarm.
result<void> check_alarms(const call& request) {
  auto check = request.part("list");
  auto own = node_title(request.hub().node());
  if (!check.ends_with("alarms"))
    return {};
  for (const auto& node : list_nodes(request)) {
    auto name = bytes_at(node.fields, "name");
    if (check == "local-alarms" && name != own)
      continue;
    if (actors::is_true_at(node.fields, "disk_free_alarm"))
      return failure{ec::no_space, name + " has a disk alarm"};
    if (actors::is_true_at(node.fields, "mem_alarm"))
      return failure{ec::overloaded, name + " has a memory alarm"};
  }
  return {};
}

result<void> check_sight_of_nodes(const call& request) {
  return request.has_tag(monitoring) ? result<void>{}
                                     : request.check(monitoring, reading_nodes);
}

} // namespace

bool sees_nodes(const call& request) {
  return request.has_tag(monitoring) || request.may(monitoring, reading_nodes);
}

answering get_health(call& request) {
  auto& node = request.shared();
  auto ready = node.stopping ? node_stops() : node.wiring.ready();
  if (ready)
    ready = check_alarms(request);
  if (ready)
    co_return co_await request.send({{"status", "ok"}});
  json::object fields{{"status", "failed"}, {"reason", ready.error().detail}};
  co_await request.session.answer_json(json::serialize(fields), 503);
  co_return result<void>{};
}

answering get_nodes(call& request) {
  EVENTD_CO_TRY(check_sight_of_nodes(request));
  auto items = list_nodes(request);
  if (request.path.contains("name"))
    co_return co_await request.send_first(items);
  co_return co_await request.send_list(std::move(items));
}

/// After an error, Telegraf would not even report that the node is down. So a
/// node without statistics gets an empty answer.
answering get_node_memory(call& request) {
  EVENTD_CO_TRY(check_sight_of_nodes(request));
  auto items = list_nodes(request);
  if (items.empty())
    co_return no_such_object();
  json::object answer;
  if (const auto* used = items[0].fields.if_contains("mem_used"))
    answer["memory"].emplace_object()["total"].emplace_object()["allocated"]
      = *used;
  co_return co_await request.send(std::move(answer));
}

} // namespace eventd::runtime::management
