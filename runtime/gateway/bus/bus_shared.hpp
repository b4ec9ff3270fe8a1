// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "actors/base/protocol/delivery_router.hpp"
#include "actors/base/protocol/interfaces.hpp"
#include "actors/base/protocol/workload_interfaces.hpp"
#include "actors/cluster/fitness.hpp"
#include "actors/cluster/member_versions.hpp"
#include "actors/cluster/shard_map.hpp"
#include "runtime/base/cloudevents/cloudevents.hpp"
#include "runtime/base/config/resources.hpp"
#include "runtime/base/net/byte_budget.hpp"
#include "runtime/base/observe/metrics.hpp"
#include "runtime/base/threads/compute_pool.hpp"
#include "storage/model/limits.hpp"

namespace eventd::limits {

/// A request to a Service or sink takes at least this much from its pool.
inline constexpr size_t workload_request_bytes_min = size_t{8} << 10;

} // namespace eventd::limits

namespace eventd::actors {
struct queue_hub;
}

namespace eventd::runtime {

class node_history;
class backup_maker;
class queue_view;

/// The messages of the CONTROLLER that are about sources.
using sources_actor = caf::typed_actor<
  caf::replies_to<actors::atom::hook, std::string,
                  actors::hook_request>::with<actors::hook_response>,
  caf::replies_to<actors::atom::sources,
                  bool>::with<std::vector<actors::source_report>>>;

/// The message of the CONTROLLER that finds a SUBSCRIPTION on any node.
using catalog_actor = caf::typed_actor<caf::replies_to<
  actors::atom::lookup, std::string>::with<actors::subscription_actor>>;

/// The parts of the node that protocols may ask.
struct bus_wiring {
  actors::directory_actor directory;
  actors::store_actor store; ///< All objects.
  sources_actor sources;
  actors::group_forwarder_actor groups;
  /// For the extensions. Both are null in some tests.
  std::shared_ptr<actors::queue_hub> queues;
  std::shared_ptr<const runtime::queue_view> queue_view;
  actors::delivery_router router;
  actors::resources_actor resources;   ///< Pauses and resumes subscriptions.
  actors::supervisor_actor supervisor; ///< Of this node.
  catalog_actor catalog;
  actors::cluster_actor cluster;                ///< Null on a single node.
  std::shared_ptr<const actors::shard_map> map; ///< Null on a single node.
  actors::member_versions members;
  std::shared_ptr<backup_maker> backups;
  /// Returns the ERASERs of this node and of the other members, by node.
  std::function<std::map<uint64_t, actors::eraser_actor>()> erasers;
  /// The same. This node's is null if it keeps no audit log.
  std::function<std::map<uint64_t, actors::audit_reader_actor>()> audit_readers;
  /// Returns how many erases this node has confirmed.
  std::function<uint64_t()> erases = [] { return uint64_t{0}; };
  /// Returns how many events this node has stored. It is null if the node has
  /// enough cores for both publishers and a replay at full speed.
  std::function<uint64_t()> competing_events;
  std::vector<actors::shard_actor> replicas; ///< Of this node, by shard.
  std::vector<actors::reader_actor> readers; ///< Of this node.
  std::function<cluster_figures()> figures;
  std::function<actors::node_usage()> usage; ///< Of this node.
  std::function<uint64_t()> free_bytes;      ///< On its disk.
  std::shared_ptr<const node_history> history;
  /// Returns why the node cannot serve, if it cannot.
  std::function<result<void>()> ready;
  /// Returns what startup still waits for. A full disk does not delay startup.
  std::function<result<void>()> started = [] { return result<void>{}; };
  /// Whether the node has confirmed changes of objects, but not applied them.
  std::function<bool()> is_behind = [] { return false; };
  std::string version; ///< "0.1.0"
};

/// What the buses of all I/O threads share. Threads: any.
struct bus_shared {
  bus_shared(std::function<int64_t()> clock, cloudevents::parse_limits bounds,
             actors::memory_ptr pools = std::make_shared<actors::node_memory>())
    : memory(std::move(pools)), mono_us(std::move(clock)),
      event_bounds(bounds) {}

  byte_budget& budget(memory_pool which) const { return (*memory)[which]; }

  /// Returns the limit for all bodies when a large one of this size is added.
  /// A body that exceeds the pool is admitted while the pool is nearly empty.
  size_t large_bodies_bytes_max(size_t bytes = 0) const {
    auto eighth = bodies.bytes_max() / 8;
    return std::max(6 * eighth, bytes + eighth);
  }

  /// Whether clients must go to another node. This may be temporary.
  bool is_cut_off() const {
    return serving && wiring.map
           && (wiring.map->is_cut_off()
               || wiring.map->place() == actors::belonging::removed);
  }

  /// Returns the reason, which fits into the close frame of a WebSocket.
  /// @pre the node serves, and belongs to a cluster
  std::string why_cut_off() const {
    if (auto why = wiring.map->why_unavailable(); !why.empty())
      return std::string{why};
    return "this node is cut off from the majority, or from a node that leads "
           "a shard; use another node";
  }

  const actors::memory_ptr memory;
  const std::function<int64_t()> mono_us; ///< A clock that never goes back.
  const cloudevents::parse_limits event_bounds;
  bus_wiring wiring; ///< Set once, before `serving`.
  /// The URLs of this node: `--public-url`, and the address that it listens on.
  std::vector<std::string> own_urls;
  publish_stats publishes;
  /// It has at least two threads, so that one long job holds up no other. Stop
  /// it before the context of a bus is destroyed.
  const std::shared_ptr<compute_pool> pool
    = std::make_shared<compute_pool>(std::max<size_t>(2, usable_cores() / 2),
                                     budget(memory_pool::filters).bytes_max());
  /// The bodies of all requests that the node is working on.
  byte_budget& bodies = budget(memory_pool::requests);
  std::atomic<size_t> group_asks{0}; ///< Requests that wait at groups.
  std::atomic<size_t> open_calls{0}; ///< Calls that began on this node.
  /// Until when members on this node may work on the jobs that they have.
  std::atomic<int64_t> jobs_end_ms{0};

  // The stages in the life of a node, in their order. None is ever reset.
  std::atomic<bool> serving{false};
  std::atomic<bool> stopping{false}; ///< It still serves, but its probes fail.
  std::atomic<bool> resting{false};  ///< It begins no more calls.
  std::atomic<bool> draining{false}; ///< It only finishes what has begun.
};

} // namespace eventd::runtime
