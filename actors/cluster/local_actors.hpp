// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include <caf/actor.hpp>

#include "actors/base/protocol/messages.hpp"

namespace eventd::actors {

/// The actors of this node that other nodes may call. Threads: any. Blocking:
/// a mutex that is held for a look-up.
class local_actors {
public:
  void set_channel(channel_id id, caf::actor x);
  void erase_channel(channel_id id);
  /// For subscriptions, groups, queues and workloads.
  void set(call_target kind, const std::string& name, caf::actor x);
  /// Does nothing if `only` is given, and a newer actor has taken its place.
  void erase(call_target kind, const std::string& name,
             const std::optional<caf::actor>& only = {});
  void set_supervisor(const caf::actor& x) { set(call_target::supervisor, x); }
  /// Null: they run elsewhere.
  void set_resources(const caf::actor& x) { set(call_target::resources, x); }
  void set_membership(const caf::actor& x) { set(call_target::membership, x); }
  void set_reader(const caf::actor& x) { set(call_target::reader, x); }
  void set_eraser(const caf::actor& x) { set(call_target::eraser, x); }
  void set_audit_reader(const caf::actor& x) {
    set(call_target::audit_reader, x);
  }
  void set_store(const caf::actor& x) { set(call_target::store, x); }
  void set_controller(const caf::actor& x) { set(call_target::controller, x); }
  void set_replicas(std::vector<caf::actor> xs);
  /// Lets go of all, so that the actors can end.
  void clear();

  /// Null: it is not here.
  caf::actor find(const call_address& x) const;

private:
  void set(call_target kind, caf::actor x);

  mutable std::mutex mutex_;
  std::unordered_map<channel_id, caf::actor> channels_;
  std::map<call_target, std::unordered_map<std::string, caf::actor>> named_;
  /// The actors of which a node has only one.
  std::unordered_map<call_target, caf::actor> singles_;
  std::vector<caf::actor> replicas_;
};

/// Returns the error for a call to an actor that `find` has not found.
failure not_running(const call_address& to);

} // namespace eventd::actors
