// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "actors/protocol/stats.hpp"
#include "runtime/access/authority.hpp"
#include "runtime/access/sink_tokens.hpp"
#include "runtime/bus/bus_shared.hpp"
#include "runtime/config/gateway_limits.hpp"
#include "runtime/config/proxy_config.hpp"
#include "runtime/config/web_config.hpp"
#include "runtime/delivery/dispatcher.hpp"
#include "runtime/http/connection_counter.hpp"
#include "runtime/http/sampled.hpp"
#include "runtime/http/service_hosts.hpp"
#include "runtime/net/byte_budget.hpp"
#include "runtime/observe/metrics.hpp"
#include "storage/model/limits.hpp"

namespace eventd::runtime {

class access_updater;
class router;

/// What the gateway needs before anything else of the node exists. The clocks
/// are called on its threads and must not block.
struct gateway_options {
  std::string host = "127.0.0.1";
  uint16_t port = 8080;    ///< 0: any free port.
  unsigned io_threads = 1; ///< At least 1.
  gateway_limits bounds;   ///< 0 connections: `limits::connections_max`.
  web_config web;
  access_config access;
  std::string plain_host = "127.0.0.1"; ///< Beside `host`, if that has TLS.
  uint16_t plain_port = 0;
  std::string sink_host; ///< Of the listener for containers. Empty: none.
  uint16_t sink_port = 0;
  service_hosts services;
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

/// What all WebSockets hold beyond their own small share: large messages that
/// are being read or written, and open calls.
inline constexpr size_t session_bytes_max = size_t{256} << 20;

/// What HTTP answers of more than `small_answer_bytes_max` may hold until their
/// clients have read them. Beyond it, a further one is refused. Beyond
/// `full_pages_bytes_max`, reads already get short pages.
inline constexpr size_t unsent_answers_bytes_max = size_t{256} << 20;
inline constexpr size_t full_pages_bytes_max = size_t{32} << 20;
inline constexpr size_t small_answer_bytes_max = size_t{64} << 10;

/// While the room for bodies, answers or WebSockets is scarce, a client that
/// has held some of it for this long loses its connection. Otherwise a few slow
/// clients could lock all others out.
inline constexpr uint64_t slow_client_s = 5;

/// What the I/O threads of one gateway share, beyond what their buses share.
/// Each member is atomic, or is written before the first connection comes.
struct gateway_shared : bus_shared {
  gateway_shared(gateway_options x, const router& all)
    : bus_shared(x.mono_us,
                 {x.bounds.batch_events_max, x.bounds.json_depth_max}),
      options(std::move(x)), routes(all),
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
    return {ec::not_leader, waits_for};
  }

  bool is_quiet() const { return connections == 0 && deliveries.attempts == 0; }

  const gateway_options options;
  const router& routes;
  access::authority authority;
  const access::sink_tokens sinks = {};
  access_updater* updater = nullptr; ///< Null: no TLS, and nobody is checked.
  connection_counter clients;
  request_stats requests; ///< All but publishes.
  sampled<process_figures> process{read_process_figures};
  sampled<std::optional<disk_figures>> disk{
    std::bind_front(read_disk_figures, options.data_dir)};
  std::atomic<size_t> connections{0};
  std::atomic<size_t> container_connections{0}; ///< Among `connections`.
  delivery_load deliveries;
  byte_budget answers{limits::answers_bytes_max}; ///< Being read.
  byte_budget unsent_answers{unsent_answers_bytes_max};
  byte_budget session_bytes{session_bytes_max};
  std::atomic<size_t> websockets{0};
  std::atomic<bool> was_ready{false};
  std::atomic<uint64_t> pages_silent_until_s{0}; ///< No log line before.
  std::mutex mutex;
  std::condition_variable changed;
  std::string waits_for; ///< Until `serving`; guarded by `mutex`.
};

} // namespace eventd::runtime
