// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include <caf/allowed_unsafe_message_type.hpp>

#include "actors/base/host/host_actor.hpp"
#include "actors/base/protocol/sources.hpp"
#include "actors/base/protocol/workload_interfaces.hpp"
#include "actors/extensions/workload/workload_core.hpp"

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::workload_order)

namespace eventd::actors {

/// With more processes on a node, an instance that has only proved its template
/// ends at once. So a thousand new Services do not wait for each other.
inline constexpr size_t crowded_processes = 32;

struct workload_wiring {
  std::string uid;
  delivery_router router; ///< Its `http` also reaches the instances.
  host_actor host;
  /// Gets a JSON object at each change: all `pods`, and the encoded report of a
  /// ContainerSource in `source`.
  workload_watcher_actor watcher;
  std::optional<source_report>
    source; ///< Its uid, name and kind, if it is one.
  /// Counts the processes of all workloads of the node.
  std::shared_ptr<std::atomic<size_t>> processes;
  std::function<int64_t()> wall_ms;
  std::function<std::string()> new_uid;
  std::function<std::string(const event_view&)> event_json;
  std::function<void(const std::string&)> note; ///< May be empty.
};

/// WORKLOAD: runs the instances of one object. A delivery fails with
/// `no_responders` as a `proxied_request` does.
using workload_actor = dispatcher_actor::extend_with<workload_calls>::extend<
  // The rest comes from its runner.
  caf::reacts_to<atom::configure, workload_order>,
  // A user has deleted the Pod of this name.
  caf::reacts_to<atom::evict, std::string>,
  // Ends its instances, and then itself. They get so many ms to finish.
  caf::reacts_to<atom::stop, uint64_t>,
  // Answers once it has answered all requests.
  caf::replies_to<atom::rest>::with<bool>>;

/// Thread: scheduler. Blocking: never.
workload_actor spawn_workload(caf::actor_system& system, workload_wiring wiring,
                              workload_order order);

} // namespace eventd::actors
