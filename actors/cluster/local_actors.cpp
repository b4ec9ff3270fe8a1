// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/cluster/local_actors.hpp"

#include <utility>

namespace eventd::actors {

void local_actors::set_channel(channel_id id, caf::actor x) {
  std::lock_guard guard{mutex_};
  channels_[id] = std::move(x);
}

void local_actors::erase_channel(channel_id id) {
  std::lock_guard guard{mutex_};
  channels_.erase(id);
}

void local_actors::set_subscription(const std::string& name, caf::actor x) {
  std::lock_guard guard{mutex_};
  subscriptions_[name] = std::move(x);
}

void local_actors::erase_subscription(const std::string& name) {
  std::lock_guard guard{mutex_};
  subscriptions_.erase(name);
}

void local_actors::set_group(const std::string& name, caf::actor x) {
  std::lock_guard guard{mutex_};
  groups_[name] = std::move(x);
}

void local_actors::erase_group(const std::string& name) {
  std::lock_guard guard{mutex_};
  groups_.erase(name);
}

void local_actors::set_workload(const std::string& key, caf::actor x) {
  std::lock_guard guard{mutex_};
  workloads_[key] = std::move(x);
}

void local_actors::erase_workload(const std::string& key, const caf::actor& x) {
  std::lock_guard guard{mutex_};
  if (auto found = workloads_.find(key);
      found != workloads_.end() && found->second == x)
    workloads_.erase(found);
}

void local_actors::set(call_target kind, caf::actor x) {
  std::lock_guard guard{mutex_};
  singles_[kind] = std::move(x);
}

void local_actors::set_replicas(std::vector<caf::actor> xs) {
  std::lock_guard guard{mutex_};
  replicas_ = std::move(xs);
}

void local_actors::clear() {
  std::lock_guard guard{mutex_};
  channels_.clear();
  subscriptions_.clear();
  groups_.clear();
  workloads_.clear();
  singles_.clear();
  replicas_.clear();
}

caf::actor local_actors::find(const call_address& x) const {
  auto find_in = [](const auto& all, const auto& key) {
    auto found = all.find(key);
    return found == all.end() ? caf::actor{} : found->second;
  };
  std::lock_guard guard{mutex_};
  switch (x.kind) {
  case call_target::channel:
    return find_in(channels_, channel_id{x.key});
  case call_target::subscription:
    return find_in(subscriptions_, x.name);
  case call_target::group:
    return find_in(groups_, x.name);
  case call_target::workload:
    return find_in(workloads_, x.name);
  case call_target::replica:
    return x.shard.value < replicas_.size() ? replicas_[x.shard.value]
                                            : nullptr;
  default:
    return find_in(singles_, x.kind);
  }
}

} // namespace eventd::actors
