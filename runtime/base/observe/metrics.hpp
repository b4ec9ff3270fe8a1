// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <unordered_map>
#include <vector>

#include <openssl/types.h>

#include "actors/base/protocol/messages.hpp"
#include "actors/base/protocol/queues.hpp"
#include "actors/base/protocol/sources.hpp"
#include "actors/base/stats/stats.hpp"

namespace eventd::runtime {

/// How many of these `/metrics` names on one node; the rest is summed as
/// "other". Released versions have named as many subscriptions and sources.
inline constexpr size_t metric_subscriptions_max = 1'000;
inline constexpr size_t metric_sources_max = 1'000;
inline constexpr size_t metric_queues_max = 500;
inline constexpr size_t metric_engines_max = 250; ///< Each object is one.
inline constexpr size_t metric_quotas_max = 150;  ///< Each limit is one.

inline constexpr std::string_view metrics_media_type
  = "text/plain; version=0.0.4; charset=utf-8";

/// Publish requests of one channel, by the status they were answered with.
/// Threads: any.
class channel_publishes {
public:
  static constexpr std::array<unsigned, 10> statuses{202, 400, 404, 413, 415,
                                                     422, 429, 500, 503, 507};

  /// Counts one. A status that is not listed counts as 500.
  void count(unsigned status);

  uint64_t of(size_t index) const {
    return counts_[index].load(std::memory_order_relaxed);
  }

private:
  std::array<actors::counter, statuses.size()> counts_{};
};

/// Publish requests of all channels. Past `limits::metric_channels_max` names
/// the rest is counted together as "other". Threads: any.
class publish_stats {
public:
  using entry = std::pair<std::string, std::shared_ptr<channel_publishes>>;

  /// The counts of "namespace/name"; it takes a lock. They last while somebody
  /// keeps them, as the routes of a channel do until it is deleted.
  std::shared_ptr<channel_publishes> of(const std::string& channel);

  /// All channels by name, "other" among them where it is used.
  std::vector<entry> snapshot() const;

  actors::histogram duration; ///< Header read to answer written.

private:
  mutable std::mutex mutex_;
  std::unordered_map<std::string, std::weak_ptr<channel_publishes>> channels_;
  /// Whether an entry has expired. The counts may outlive this object.
  std::shared_ptr<std::atomic<bool>> has_expired_
    = std::make_shared<std::atomic<bool>>();
};

/// All requests that publish nothing, by route, verb and status. The server's
/// own table of routes bounds them. Threads: any.
class request_stats {
public:
  struct entry {
    std::string_view route;
    std::string_view verb;
    unsigned status = 0;
    uint64_t count = 0;
  };

  /// Counts one. Both texts must live as long as the program.
  void count(std::string_view route, std::string_view verb, unsigned status);

  std::vector<entry> snapshot() const;

private:
  using key = std::tuple<std::string_view, std::string_view, unsigned>;

  mutable std::mutex mutex_;
  std::map<key, uint64_t> counts_;
};

/// What the operating system tells about this process.
struct process_figures {
  double cpu_seconds = 0;
  uint64_t resident_bytes = 0;
  uint64_t open_fds = 0;
};

/// Reads /proc/self; what can not be read is zero. Blocking: no disk.
process_figures read_process_figures();

struct disk_figures {
  uint64_t free_bytes = 0;
  uint64_t size_bytes = 0;
};

/// Asks the file system of a path. Returns nothing if it does not answer.
std::optional<disk_figures> read_disk_figures(const std::string& path);

/// What a node knows of its cluster without asking anybody.
struct cluster_figures {
  std::vector<uint64_t> leaders;  ///< The node for each shard, or 0.
  std::map<uint64_t, bool> peers; ///< Whether each other member is connected.
  std::map<std::string_view, bool> unfit = {}; ///< This node, by reason.
  std::shared_ptr<SSL_CTX> tls = {}; ///< Of the port between nodes, if any.
};

/// When certificates expire, in seconds since 1970, by what they are used for.
using certificate_ends = std::map<std::string, int64_t>;

struct named_queue : actors::queue_report {
  std::string name; ///< "shop/jobs"
};

/// All that one scrape shows.
struct metrics_input {
  std::string_view version;
  const publish_stats& publishes;
  const actors::node_stats& stats;
  std::vector<request_stats::entry> requests = {};
  std::vector<actors::channel_status> channels = {};
  std::vector<actors::subscription_status> subscriptions = {};
  std::vector<actors::source_report> sources = {};
  process_figures process = {};
  int64_t wall_ms = 0;
  uint64_t connections = 0;
  uint64_t websockets = 0;
  uint64_t group_requests = 0;
  uint64_t refusals = 0;
  uint64_t refused_for_all = 0;     ///< Connections: too many in all.
  uint64_t refused_for_address = 0; ///< Too many of one address.
  uint64_t amqp_refused = 0;
  uint64_t spans_exported = 0;
  uint64_t spans_dropped = 0;
  uint64_t inflight_bytes = 0;
  uint64_t node = 1;
  bool is_ready = false;
  bool is_complete = true; ///< Every actor has answered.
  cluster_figures cluster = {};
  std::vector<actors::shard_status> replicas = {}; ///< Those of this node.
  std::optional<disk_figures> disk = {};
  certificate_ends certificates = {};
  std::vector<named_queue> queues = {};
  uint64_t backup_s = 0; ///< When a backup was last confirmed, since 1970.
};

/// The figures in Prometheus' text format 0.0.4. Pure.
std::string render_metrics(const metrics_input& x);

/// The page for a caller whose rights the node does not know yet. It tells no
/// more than `/readyz` does.
std::string render_not_ready();

/// A label's value with backslash, quote and line end escaped.
std::string escape_label(std::string_view text);

/// Adds when the first certificate of a context's own chain expires, and when
/// the first of the authorities does that it trusts. Threads: any.
/// @param context may be null
void add_expiry(certificate_ends& out, SSL_CTX* context, const std::string& own,
                const std::string& trusted);

} // namespace eventd::runtime
