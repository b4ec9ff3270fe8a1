// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <condition_variable>
#include <mutex>
#include <optional>

#include "actors/base/stats/stats.hpp"
#include "runtime/base/config/gateway_limits.hpp"
#include "runtime/base/config/proxy_config.hpp"
#include "runtime/base/config/trusted_proxies.hpp"
#include "runtime/base/config/web_config.hpp"
#include "runtime/gateway/access/authority.hpp"
#include "runtime/gateway/access/sink_tokens.hpp"
#include "runtime/gateway/bus/bus_shared.hpp"
#include "runtime/gateway/delivery/dispatcher.hpp"
#include "runtime/gateway/server/listener.hpp"
#include "runtime/gateway/server/sampled.hpp"

namespace eventd::runtime {

class access_updater;

/// What the server needs before anything else of the node exists. The clocks
/// are called on its threads and must not block.
struct server_options {
  std::vector<listener_spec> listeners;
  unsigned io_threads = 1; ///< At least 1.
  gateway_limits bounds;   ///< 0 connections: `limits::connections_max`.
  web_config web;
  trusted_proxies balancers;
  access_config access;
  uint64_t node_id = 1;
  std::string data_dir;       ///< For keys and the audit log.
  proxy_config proxy;         ///< For deliveries.
  bool counts_seconds = true; ///< False: `gateway::pass_second` does.
  uint32_t shards = 0; ///< As configured, for the metrics before it serves.
  certificate_ends cluster_certificates;
  std::shared_ptr<actors::node_stats> stats; ///< Not null.
  std::function<int64_t()> wall_ms;          ///< ms since 1970 UTC.
  std::function<int64_t()> mono_us;          ///< A clock that never goes back.
};

/// Between two log lines of refused clients of one kind; all are counted.
inline constexpr uint64_t refusal_silence_s = 60;

/// While the room for bodies, answers or sessions is scarce, a client that
/// has held some of it for this long loses its connection. Otherwise a few slow
/// clients could lock all others out.
inline constexpr uint64_t slow_client_s = 5;

/// How long a reader waits for memory. In this time, slow readers lose theirs.
inline constexpr uint64_t memory_wait_s = 3 * slow_client_s;

/// A wait at an actor lasts until its time is over, even if its client has
/// gone. Beyond this many such waits, they count as connections of their
/// clients. Otherwise one address could use up all places at the actors.
inline constexpr size_t abandoned_waits_max = 4'096;

/// The connections at --probe-listen, in all and from one address. Each ends
/// with its first answer. They take their files from `limits::other_files_min`.
inline constexpr size_t probe_connections_max = 32;
inline constexpr size_t probe_connections_per_address_max = 8;

/// Whether the cluster has authentication, as far as an open node knows.
enum class cluster_security : uint8_t {
  unknown,
  was_open, ///< By the node's own copy, which may be old.
  open,
  secured,
};

/// What the I/O threads of one node share, beyond what their buses share.
/// Each member is atomic, or is written before the first connection comes.
struct server_shared : bus_shared {
  explicit server_shared(server_options x)
    : bus_shared(x.mono_us,
                 {x.bounds.batch_events_max, x.bounds.json_depth_max},
                 x.stats->memory),
      options(std::move(x)),
      authority({options.access, options.bounds.identity_requests_per_s,
                 options.bounds.identity_bytes_per_s, options.wall_ms,
                 options.mono_us}),
      clients(options.bounds.connections_max == 0
                ? limits::connections_max
                : options.bounds.connections_max,
              options.bounds.connections_per_address_max) {}

  /// Tells `wait_until_quiet` that a connection or an attempt ended.
  void one_ended() {
    if (!draining.load())
      return;
    std::lock_guard guard{mutex};
    changed.notify_all();
  }

  /// While the node does not serve yet.
  failure not_yet() {
    std::lock_guard guard{mutex};
    return {ec::not_ready, waits_for};
  }

  /// Whether it must refuse this caller with `stale_roles`.
  bool lacks_roles_for(const access::identity& who) const {
    return serving && wiring.is_behind() && !who.is_master();
  }

  static failure stale_roles() {
    return {ec::not_ready, "a stalled disk has kept this node from learning "
                           "the current roles; use another node"};
  }

  static failure still_importing() {
    return {ec::not_ready, "the node is still importing --amqp-definitions"};
  }

  bool is_quiet() const { return connections == 0 && deliveries.attempts == 0; }

  /// A container may need its neighbours to finish its work. So the node serves
  /// these while it drains, and they do not count as `connections`.
  std::atomic<size_t> pod_connections{0};

  const server_options options;
  access::authority authority;
  const access::sink_tokens sinks = {};
  access_updater* updater = nullptr; ///< Null without TLS, checks and AMQP.
  connection_counter clients;
  connection_counter probes{probe_connections_max,
                            probe_connections_per_address_max};
  sampled<process_figures> process{read_process_figures};
  sampled<std::optional<disk_figures>> disk{
    std::bind_front(read_disk_figures, options.data_dir)};
  std::atomic<size_t> connections{0};
  std::atomic<uint64_t> amqp_refused{0}; ///< Messages.
  delivery_load deliveries{budget(memory_pool::deliveries)};
  byte_budget& answers = budget(memory_pool::delivery_answers);
  /// What all lasting sessions hold beyond their own small share: large
  /// messages that are being read or written, and open calls.
  byte_budget& session_bytes = budget(memory_pool::sessions);
  byte_budget abandoned_waits{abandoned_waits_max}; ///< Each takes 1.
  std::atomic<bool> was_ready{false};
  /// Logins of AMQP and its management API wait while it is set.
  std::atomic<bool> is_importing{options.access.has_definitions};
  /// A node without authentication serves a cluster's data only once it knows
  /// that no node has secured that cluster.
  std::atomic<cluster_security> security{cluster_security::open};
  failure why_not_open() const {
    return {ec::not_ready,
            security == cluster_security::secured
              ? "the cluster has authentication, but this node would serve its "
                "data to anybody. Start it with the flags of the other nodes, "
                "such as --tls, or add --insecure"
              : "the node does not know yet whether its cluster is secured"};
  }
  /// The definitions have users, so logins are checked even if none is stored.
  std::atomic<bool> expects_users{false};
  /// Until then, by `mono_us`, a balancer may rely on its last probe.
  std::atomic<int64_t> balanced_until_us{0};
  std::mutex mutex;
  std::condition_variable changed;
  std::string waits_for; ///< Until `serving`; guarded by `mutex`.
};

} // namespace eventd::runtime
