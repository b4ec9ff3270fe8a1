// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>

#include "actors/base/protocol/interfaces.hpp"
#include "actors/base/stats/stats.hpp"
#include "actors/base/tracing/span.hpp"
#include "actors/cluster/link/link.hpp"
#include "actors/cluster/local_actors.hpp"
#include "actors/cluster/shard_map.hpp"
#include "actors/source/plan.hpp"
#include "runtime/base/config/config.hpp"
#include "runtime/cluster/cluster.hpp"
#include "runtime/extensions/engine/engine_hub.hpp"
#include "runtime/gateway/bus/history.hpp"
#include "runtime/node/disk_probe.hpp"
#include "runtime/node/gateway.hpp"
#include "runtime/node/host/host_thread.hpp"
#include "storage/index/node_index.hpp"
#include "storage/log/tail_cache.hpp"
#include "storage/rocks/database.hpp"
#include "storage/rocks/disk_reserve.hpp"
#include "storage/state/recover.hpp"

namespace eventd::runtime {

/// CAF as eventd wants it: our message types, and our scheduler.
class system_config : public caf::actor_system_config {
public:
  system_config();
};

/// Ends the process where going on could lose or contradict what was
/// acknowledged. No destructor runs: the disk stays as it is.
[[noreturn]] void stop_hard(const std::string& who, const failure& why);

/// One node: owns everything, starts it in order and stops it in the other.
/// The only place that reads clocks and makes random numbers.
/// Threads: one owner calls. Blocking: all calls.
class node {
public:
  /// Binds the addresses, opens the data directory, forms or joins a cluster
  /// where one is configured, recovers all shards and begins to serve. Files
  /// of a node of a cluster that are damaged are set aside, and it joins again
  /// as a new one. Blocks;
  /// `interrupted` is asked while it waits for other nodes, and ends the wait.
  /// @param more listeners besides those that the settings ask for
  /// @errors `ec::address_in_use`, `ec::data_dir_in_use`, `ec::corrupt_store`,
  ///   `ec::format_too_new`, `ec::io_error`: nothing runs after them;
  ///   `ec::shutting_down`: it was interrupted
  static result<std::unique_ptr<node>>
  start(const config& settings, const std::function<bool()>& interrupted,
        const std::vector<listener_spec>& more = {});

  ~node();

  /// Whether it can serve all requests, or why not. Any thread.
  result<void> is_ready() const;

  /// Fails if it has no authentication, unlike its cluster. It then serves
  /// nobody. @pre `stop` was not called
  result<void> may_serve_cluster() const;

  actors::node_memory& memory() const { return *stats_->memory; }

  /// Where it serves: "http://127.0.0.1:8080".
  std::string url() const;
  /// The same, as programs on this machine reach it.
  std::string local_url() const;

  /// Tells balancers that the node will stop, and serves on until they know.
  /// @param interrupted waits for a moment, and returns true to end the wait
  void leave_balancers(const std::function<bool()>& interrupted);

  /// Hands over what it leads, takes no new requests, lets what runs finish,
  /// keeps cursors, stops. Within 10 s; what is not finished then is delivered
  /// again later.
  void stop();

private:
  explicit node(const config& settings);

  std::vector<listener_spec> listeners();
  /// Unlike `is_ready`, it may be called after the gateway is gone.
  result<void> has_its_shards() const;
  result<void> has_leaders() const;
  result<void> has_roles() const;
  actors::node_usage usage() const;
  std::vector<std::string> expiry_warnings() const;
  result<void> has_started() const;

  /// Opens the directory, and where it is damaged and other nodes have the
  /// data, sets its files aside and opens it as a new one.
  result<void> open(const std::function<bool()>& interrupted);
  result<void> open_as_it_is(const std::function<bool()>& interrupted);
  result<void> set_aside(const std::string& why);
  result<void> open_storage();
  result<void> join_cluster(const std::function<bool()>& interrupted);
  result<void> recover_shards();
  void close();
  void spawn_shards();
  void spawn_indexer();
  void spawn_disk_actors();
  void make_engines();
  void spawn_services();
  void watch_services();
  void start_host();
  void spawn_controller();
  void spawn_membership();
  void spawn_eraser();
  std::map<uint64_t, actors::eraser_actor> erasers() const;
  std::map<uint64_t, actors::audit_reader_actor> audit_readers() const;
  /// Returns a handle for each member.
  template <class Handle>
  std::map<uint64_t, Handle> on_all_nodes(const Handle& own,
                                          actors::call_target kind) const;
  void start_audit_reader();
  void report_disk();
  void serve();
  void hand_over();
  void end_threads();
  void end_actors();
  /// The node does not survive the end of this actor.
  template <class Handle>
  void watch(const Handle& whom, const char* name);

  config settings_;
  std::unique_ptr<actors::span_sink> spans_; ///< It outlives all other threads.
  const int64_t started_us_; ///< By the steady clock.
  std::shared_ptr<actors::node_stats> stats_;
  const std::shared_ptr<node_history> history_
    = std::make_shared<node_history>();
  std::shared_ptr<storage::tail_cache> tail_;
  std::shared_ptr<storage::disk_reserve> reserve_;
  std::unique_ptr<disk_probe> disk_probe_;
  bool was_stalled_ = false; ///< Only for `report_disk`.
  std::unique_ptr<storage::database> database_;
  std::unique_ptr<cluster> cluster_; ///< Null: the node is alone.
  uint64_t server_ = 1;              ///< Raft server id.
  /// Until the replicas are spawned.
  std::vector<std::shared_ptr<storage::recovered_shard>> recovered_;
  std::shared_ptr<actors::shard_map> map_;
  std::shared_ptr<actors::local_actors> locals_;
  std::shared_ptr<actors::served_hosts> hosts_
    = std::make_shared<actors::served_hosts>(settings_.sources.domain);
  system_config caf_config_;
  std::unique_ptr<caf::actor_system> system_;
  std::shared_ptr<wire_protocol> amqp_;
  std::unique_ptr<gateway> gateway_;
  /// Actors may ask for `expiry_warnings` until after the gateway has ended.
  mutable std::mutex gateway_mutex_;
  std::unique_ptr<host_thread> host_;
  std::shared_ptr<backup_maker> backups_;
  std::shared_ptr<engine::engine_hub> engines_;
  actors::kube_access kubernetes_; ///< The API that sources watch, if any.
  actors::log_writer_actor log_writer_;
  storage::index_ptr index_;
  actors::indexer_actor indexer_;
  actors::reclaimer_actor reclaimer_;
  actors::eraser_actor eraser_;
  actors::audit_reader_actor audit_reader_;   ///< Null without an audit log.
  std::vector<actors::reader_actor> readers_; ///< For users.
  actors::reader_actor raft_reader_;          ///< For the replicas.
  actors::mender_actor mender_;               ///< Null: the node is alone.
  actors::scrubber_actor scrubber_;           ///< Null: the node is alone.
  std::vector<actors::shard_actor> shards_;
  actors::directory_actor directory_;
  actors::supervisor_self_actor supervisor_;
  actors::channel_sender_actor channel_sender_;
  actors::group_forwarder_actor group_forwarder_;
  std::shared_ptr<actors::queue_hub> queues_;
  actors::delivery_router router_;
  actors::controller_actor controller_;
  actors::resources_actor resources_; ///< A FORWARDER to them.
  actors::cluster_actor membership_;
  actors::link_holder link_;
  mutable std::atomic<bool> has_started_{false};
  bool stopped_ = false;
};

} // namespace eventd::runtime
