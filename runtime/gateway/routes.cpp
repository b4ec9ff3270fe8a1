// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/routes.hpp"

#include "actors/kind/kind.hpp"

namespace eventd::runtime {

namespace {

failure no_such_log(const std::string& key) {
  auto log = actors::named_by(actors::kind_role::log, key);
  if (!log.kind)
    return {ec::not_found, "there is no channel " + key};
  return {ec::not_found, "there is no " + std::string{log.kind->singular} + ' '
                           + std::string{log.namespace_name} + '/'
                           + std::string{log.name}};
}

} // namespace

void route_table::set(const std::string& key,
                      const actors::channel_actor& channel) {
  auto& route = routes_[key];
  route.channel = channel;
  if (!route.counts)
    route.counts = shared_.publishes.of(key);
}

void route_table::erase(const std::string& key) {
  routes_.erase(key);
}

const channel_route* route_table::known(std::string_view key) const {
  auto found = routes_.find(key);
  return found == routes_.end() ? nullptr : &found->second;
}

task<result<channel_route>> route_table::find(bridge& asks,
                                              std::string_view key) {
  if (const auto* route = known(key))
    co_return *route;
  std::string name{key};
  auto channel
    = co_await asks.ask(shared_.wiring.directory, actors::atom::lookup_v, name);
  if (!channel) {
    if (channel.error() == ec::not_found)
      co_return no_such_log(name);
    co_return channel.error();
  }
  // Not kept: only what DIRECTORY tells by itself is taken back by it too.
  co_return channel_route{*channel, shared_.publishes.of(name)};
}

} // namespace eventd::runtime
