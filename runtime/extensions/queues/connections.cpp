// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/queues/connections.hpp"

#include "actors/extensions/queue/hub.hpp"

namespace eventd::runtime {

namespace {

constexpr std::chrono::seconds connections_timeout{2};

using pages_by_node = std::map<uint64_t, result<actors::connection_page>>;

task<pages_by_node> connections_by_node(bus& on, const actors::queue_hub& hub,
                                        actors::connection_query query) {
  // An answer may come after this function has returned.
  auto pages = std::make_shared<pages_by_node>();
  auto answered = std::make_shared<wakeup>(on.context());
  auto others
    = hub.members.that_speak(actors::feature::first_release, hub.node());
  for (auto node : others) {
    auto table = actors::make_forwarder(
      hub.forwarder.home_system(), hub.wiring,
      actors::call_address{
        node, actors::call_target::queue, {}, 0, actors::connections_name});
    on.asks().ask_then(
      [pages, answered, node](result<actors::connection_page> page) {
        pages->emplace(node, std::move(page));
        answered->notify();
      },
      caf::actor_cast<actors::connections_actor>(table),
      actors::atom::inquire_v, query);
  }
  auto away = hub.members.away();
  co_await answered->wait_for([&] { return pages->size() == others.size(); },
                              wakeup::clock::now() + connections_timeout);
  pages->emplace(hub.node(), hub.connections->serve(query));
  for (auto node : others)
    pages->emplace(node, failure{ec::timeout, "it does not answer"});
  for (auto node : away)
    pages->emplace(node, failure{ec::unreachable, "it is not connected"});
  co_return std::exchange(*pages, {});
}

} // namespace

task<connection_list> ask_connections(bus& on, actors::connection_query query) {
  connection_list list;
  const auto& hub = on.shared().wiring.queues;
  if (!hub)
    co_return list;
  if (query.limit == 0 || query.limit > limits::listed_clients_max)
    query.limit = limits::listed_clients_max;
  auto pages = co_await connections_by_node(on, *hub, query);
  auto has_more = false;
  for (auto& [node, page] : pages) {
    if (!page) {
      list.missing[node] = page.error().detail;
      continue;
    }
    list.total += page->total;
    has_more = has_more || page->has_more;
    std::ranges::move(page->items, std::back_inserter(list.items));
  }
  std::ranges::sort(list.items, {}, [](const auto& x) {
    return std::string_view{x.client.connection};
  });
  if (has_more || list.items.size() > query.limit) {
    list.items.resize(query.limit);
    list.next = list.items.back().client.connection;
  }
  co_return list;
}

task<result<void>> close_connection(bus& on, std::string space, std::string id,
                                    std::string reason) {
  actors::connection_query query{std::move(space), id, "", 1,
                                 reason.empty() ? "closed by an operator"
                                                : reason};
  auto found = co_await ask_connections(on, query);
  if (!id.empty() && !found.items.empty())
    co_return result<void>{};
  if (found.missing.empty())
    co_return failure{ec::not_found, "this namespace has no such connection"};
  const auto& [node, why] = *found.missing.begin();
  co_return failure{ec::unreachable, "the connection may be on node "
                                       + std::to_string(node) + ": " + why};
}

} // namespace eventd::runtime
