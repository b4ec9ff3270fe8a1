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

void local_actors::set(call_target kind, const std::string& name,
                       caf::actor x) {
  std::lock_guard guard{mutex_};
  named_[kind][name] = std::move(x);
}

void local_actors::erase(call_target kind, const std::string& name,
                         const std::optional<caf::actor>& only) {
  std::lock_guard guard{mutex_};
  auto& all = named_[kind];
  if (auto x = all.find(name); x != all.end() && (!only || x->second == *only))
    all.erase(x);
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
  named_.clear();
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
  case call_target::replica:
    return x.shard.value < replicas_.size() ? replicas_[x.shard.value]
                                            : nullptr;
  default:
    auto named = named_.find(x.kind);
    return named == named_.end() ? find_in(singles_, x.kind)
                                 : find_in(named->second, x.name);
  }
}

failure not_running(const call_address& to) {
  std::string why = "it is starting";
  if (to.kind == call_target::group)
    why = "the group " + to.name + " has had no member yet";
  else if (to.kind == call_target::workload)
    why = to.name.substr(to.name.find('/') + 1) + " does not run";
  return {ec::not_ready, why + ", or is moving to another node"};
}

} // namespace eventd::actors
