// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/observe/metrics.hpp"

#include <algorithm>
#include <cstdio>
#include <ctime>
#include <sstream>

#include <openssl/ssl.h>
#include <unistd.h>

#include "runtime/base/net/clock.hpp"
#include "runtime/base/observe/metrics_page.hpp"
#include "storage/model/limits.hpp"
#include "storage/raft/server_id.hpp"

namespace eventd::runtime {

namespace {

constexpr std::string_view ready_help = "1 while /readyz answers 200.";

std::string numbered(const std::string& label, uint64_t number) {
  return label + "=\"" + std::to_string(number) + '"';
}

uint64_t value(const actors::counter& x) {
  return x.load(std::memory_order_relaxed);
}

void publishes(metrics_page& out, const publish_stats& x) {
  out.family("eventd_publish_total",
             "Publish requests by channel and HTTP status.");
  for (const auto& [channel, counts] : x.snapshot()) {
    auto label = "channel=\"" + escape_label(channel) + "\",code=\"";
    for (size_t i = 0; i < channel_publishes::statuses.size(); ++i)
      if (auto n = counts->of(i); n > 0)
        out.sample(label + std::to_string(channel_publishes::statuses[i]) + '"',
                   n);
  }
  out.durations("eventd_publish_duration_seconds",
                "Duration of a publish request, from its header to its answer.",
                x.duration);
}

void requests(metrics_page& out, const std::vector<request_stats::entry>& all) {
  out.family("eventd_http_requests_total",
             "Requests that publish nothing, by route, verb and HTTP status.");
  for (const auto& x : all)
    out.sample("route=\"" + escape_label(x.route) + "\",verb=\""
                 + std::string{x.verb} + "\",code=\"" + std::to_string(x.status)
                 + '"',
               x.count);
}

void memory_metrics(metrics_page& out, actors::node_memory& memory) {
  out.one("eventd_memory_budget_bytes", "The memory that the node may use.",
          memory.bytes_max());
  out.one("eventd_memory_pressure",
          "1 while the node is short of memory, and accepts less work.",
          uint64_t{memory.is_under_pressure()});
  out.family("eventd_memory_pool_bytes", "The limit and the use of each pool.");
  for (const auto& share : actors::memory_shares) {
    auto labels = "pool=\"" + std::string{share.name} + "\",state=";
    out.sample(labels + "\"limit\"", memory[share.pool].bytes_max());
    if (share.pool < actors::memory_pool::filters)
      out.sample(labels + "\"used\"", memory[share.pool].used());
  }
}

void node_figures(metrics_page& out, const actors::node_stats& x) {
  memory_metrics(out, *x.memory);
  out.one("eventd_log_fsyncs_total", "Synced writes of the log.",
          value(x.fsyncs));
  out.durations("eventd_log_fsync_duration_seconds",
                "Duration of one synced write of the log.", x.fsync_duration);
  out.one("eventd_log_written_bytes_total",
          "Bytes that the log writer gave to the database.",
          value(x.log_bytes));
  out.one("eventd_log_entries_committed_total", "Raft entries applied.",
          value(x.entries_committed));
  out.one("eventd_events_committed_total", "Events applied.",
          value(x.events_committed));
  out.durations("eventd_commit_duration_seconds",
                "Time from proposing an entry to applying it.",
                x.commit_duration);
  out.one("eventd_actor_restarts_total",
          "Actors restarted after an unexpected end.", value(x.actor_restarts));
  // Failures are counted first, so that successes never seem to shrink.
  auto failed = value(x.deliveries_failed);
  auto all = std::max(value(x.deliveries), failed);
  out.family("eventd_delivery_attempts_total",
             "Delivery attempts by how they ended.");
  out.sample("result=\"success\"", all - failed);
  out.sample("result=\"failure\"", failed);
  out.durations("eventd_delivery_duration_seconds",
                "Duration of one delivery attempt.", x.delivery_duration);
  out.one("eventd_dead_letters_total", "Events handed to a dead letter sink.",
          value(x.dead_letters));
  out.one("eventd_undelivered_total",
          "Events given up without a dead letter sink.", value(x.undelivered));
  out.one("eventd_events_trimmed_total", "Events hidden by retention.",
          value(x.events_trimmed));
  out.one("eventd_follower_read_events_total",
          "Events read from this node's copy while another node leads.",
          value(x.follower_reads));
  out.one("eventd_dedup_window_bytes", "Memory of the dedup windows.",
          x.pool(actors::memory_pool::dedup_windows).used());
  out.one("eventd_dedup_window_loads_total",
          "Dedup windows that were read from the log.", value(x.dedup_loads));
  out.one("eventd_dedup_window_checks_total",
          "Publishes that have waited for a check of older events on disk.",
          value(x.dedup_checks));
  out.one("eventd_index_bytes", "Disk space of the lookup index.",
          value(x.index_bytes));
  out.one("eventd_index_backlog_events",
          "Stored events that wait to be indexed.", value(x.index_backlog));
  out.one("eventd_index_damaged_files_total",
          "Index files that were damaged, and are rebuilt.",
          value(x.index_damages));
  out.one("eventd_delivery_memory_bytes",
          "Memory of the events that subscriptions hold.",
          x.pool(actors::memory_pool::subscriptions).used());
  out.one("eventd_engine_flawed_messages_total",
          "Flawed messages that channels have read from engines.",
          value(x.flawed_messages));
}

void damage_figures(metrics_page& out, const actors::node_stats& x) {
  out.one("eventd_corrupt_records_total", "Records that failed their check.",
          value(x.corrupt_records));
  out.one("eventd_mended_records_total",
          "Damaged records and rows restored from another node.",
          value(x.mended_records));
  out.one("eventd_scrubbed_bytes_total",
          "Bytes checked for damage in the background.",
          value(x.scrubbed_bytes));
  out.one("eventd_scrub_passes_total",
          "Completed checks of all logs for damage.", value(x.scrub_passes));
  out.one(
    "eventd_damaged_families",
    "Parts of the database that are not compacted because they are damaged.",
    value(x.damaged_families));
  out.one("eventd_reclaim_last_timestamp_seconds",
          "When the last complete erasure of removed data began.",
          value(x.erased_s));
  out.one("eventd_reclaim_due_timestamp_seconds",
          "When the next erasure is due; 0: only on request.",
          value(x.erasure_due_s));
}

void health(metrics_page& out, const metrics_input& x) {
  out.one("eventd_ready", ready_help, x.is_ready ? 1 : 0);
  out.one("eventd_metrics_complete",
          "0 if a part of the node has not answered this scrape in time.",
          x.is_complete ? 1 : 0);
  out.family("eventd_node_info", "1, with the id of this node.");
  out.sample(numbered("node", x.node), "1");
  if (x.disk) {
    out.one("eventd_disk_free_bytes",
            "Free space of the file system with the data directory.",
            x.disk->free_bytes);
    out.one("eventd_disk_size_bytes", "Size of that file system.",
            x.disk->size_bytes);
  }
  out.family("eventd_disk_delay_seconds",
             "Time of the last sync, or of a write that is under way.");
  out.sample("",
             std::to_string(x.stats.disk.delay_ms(steady_us() / 1'000) / 1e3));
  out.one("eventd_disk_reserve_bytes",
          "The node refuses events while less than this is free.",
          limits::disk_reserve_bytes);
  out.one("eventd_backup_timestamp_seconds",
          "When a client last confirmed a backup to this node, or 0.",
          x.backup_s);
  out.family("eventd_certificate_expiry_timestamp_seconds",
             "When the first certificate of a chain or of a list of "
             "authorities expires.");
  for (const auto& [use, end_s] : x.certificates)
    out.sample("certificate=\"" + use + '"', std::to_string(end_s));
  out.family("eventd_peer_connected",
             "1 while this node has a link to another member.");
  for (const auto& [node, is_connected] : x.cluster.peers)
    out.sample(numbered("peer", node), is_connected ? "1" : "0");
  out.family("eventd_node_unfit",
             "1 while this node should lead no shard for this reason.");
  for (const auto& [reason, is_unfit] : x.cluster.unfit)
    out.sample("reason=\"" + std::string{reason} + '"', is_unfit ? "1" : "0");
}

void shard_figures(metrics_page& out, const metrics_input& x) {
  const auto& leaders = x.cluster.leaders;
  auto each = [&](const char* name, const char* help, auto get) {
    out.family(name, help);
    for (size_t i = 0; i < leaders.size(); ++i)
      out.sample(numbered("shard", i), get(leaders[i]));
  };
  each("eventd_shard_has_leader", "1 while this node knows a leader.",
       [](uint64_t node) { return node != 0 ? 1 : 0; });
  each("eventd_shard_is_leader", "1 while this node leads the shard.",
       [&](uint64_t node) { return node == x.node ? 1 : 0; });
  out.family("eventd_shard_term",
             "The Raft term, which grows with each election.");
  for (const auto& shard : x.replicas)
    out.sample(numbered("shard", shard.shard.value), shard.term.value);
  out.family(
    "eventd_replica_lag_entries",
    "Committed entries that another node has not confirmed to this leader.");
  for (const auto& shard : x.replicas) {
    if (!shard.ready)
      continue;
    // A node that is being replaced has two servers.
    std::map<uint64_t, uint64_t> lags;
    for (const auto& server : shard.servers) {
      auto& lag = lags[storage::node_of(server.server)];
      lag = std::max(lag, shard.commit - std::min(shard.commit, server.match));
    }
    lags.erase(x.node);
    for (const auto& [node, lag] : lags)
      out.sample(numbered("shard", shard.shard.value) + ','
                   + numbered("peer", node),
                 lag);
  }
}

void process(metrics_page& out, const metrics_input& x) {
  out.family("process_cpu_seconds_total", "User and system CPU time.");
  std::array<char, 32> text{};
  std::snprintf(text.data(), text.size(), "%.2f", x.process.cpu_seconds);
  out.sample({}, text.data());
  out.one("process_resident_memory_bytes", "Resident memory.",
          x.process.resident_bytes);
  out.one("process_open_fds", "Open file descriptors.", x.process.open_fds);
  out.one("eventd_http_connections", "Open HTTP connections.", x.connections);
  out.one("eventd_websocket_connections", "Open WebSocket connections.",
          x.websockets);
  out.one("eventd_refusals_total",
          "Tokens, rights, rates and targets that were refused.", x.refusals);
  out.one("eventd_group_requests",
          "Sessions, watches and calls that wait at groups.", x.group_requests);
  out.family("eventd_connections_refused_total",
             "Connections refused because there were too many, in total or "
             "from one address.");
  out.sample("reason=\"total\"", x.refused_for_all);
  out.sample("reason=\"address\"", x.refused_for_address);
  out.one("eventd_amqp_messages_refused_total",
          "AMQP messages that were too large, or found no memory.",
          x.amqp_refused);
  out.one("eventd_spans_exported_total", "Spans that the collector has taken.",
          x.spans_exported);
  out.one("eventd_spans_dropped_total",
          "Spans that found their queue full, or whose export failed.",
          x.spans_dropped);
  out.one("eventd_http_in_flight_bytes",
          "Bytes of request bodies being handled.", x.inflight_bytes);
}

} // namespace

void channel_publishes::count(unsigned status) {
  auto found = std::find(statuses.begin(), statuses.end(), status);
  if (found == statuses.end())
    found = std::find(statuses.begin(), statuses.end(), 500U);
  counts_[static_cast<size_t>(found - statuses.begin())].fetch_add(
    1, std::memory_order_relaxed);
}

std::shared_ptr<channel_publishes>
publish_stats::of(const std::string& channel) {
  std::lock_guard guard{mutex_};
  if (auto found = channels_.find(channel); found != channels_.end())
    if (auto counts = found->second.lock())
      return counts;
  if (has_expired_->exchange(false))
    std::erase_if(channels_, [](const auto& x) { return x.second.expired(); });
  std::string other{other_label};
  auto full
    = channels_.size() - channels_.count(other) >= limits::metric_channels_max;
  auto& known = channels_[full ? other : channel];
  auto counts = known.lock();
  if (counts)
    return counts;
  counts.reset(new channel_publishes, [flag = has_expired_](auto* x) {
    delete x;
    *flag = true;
  });
  known = counts;
  return counts;
}

std::vector<publish_stats::entry> publish_stats::snapshot() const {
  std::lock_guard guard{mutex_};
  std::vector<entry> all;
  for (const auto& [name, known] : channels_)
    if (auto counts = known.lock())
      all.emplace_back(name, std::move(counts));
  std::sort(all.begin(), all.end());
  return all;
}

void request_stats::count(std::string_view route, std::string_view verb,
                          unsigned status) {
  std::lock_guard guard{mutex_};
  ++counts_[{route, verb, status}];
}

std::vector<request_stats::entry> request_stats::snapshot() const {
  std::lock_guard guard{mutex_};
  std::vector<entry> all;
  for (const auto& [key, count] : counts_)
    all.push_back(
      {std::get<0>(key), std::get<1>(key), std::get<2>(key), count});
  return all;
}

std::string escape_label(std::string_view text) {
  std::string out;
  for (auto c : text) {
    if (c == '\n')
      out += "\\n";
    else if (c == '\\' || c == '"')
      (out += '\\') += c;
    else
      out += c;
  }
  return out;
}

std::string render_not_ready() {
  metrics_page out;
  out.one("eventd_ready", ready_help, 0);
  return out.take();
}

std::string render_metrics(const metrics_input& x) {
  metrics_page out;
  out.family("eventd_build_info", "1, with the version.");
  out.sample("version=\"" + escape_label(x.version) + '"', "1");
  health(out, x);
  shard_figures(out, x);
  publishes(out, x.publishes);
  requests(out, x.requests);
  node_figures(out, x.stats);
  damage_figures(out, x.stats);
  write_object_metrics(out, x);
  process(out, x);
  return out.take();
}

void add_expiry(certificate_ends& out, SSL_CTX* context, const std::string& own,
                const std::string& trusted) {
  if (!context)
    return;
  auto add = [&](const std::string& use, const X509* x) {
    std::tm end{};
    if (!x || ASN1_TIME_to_tm(X509_get0_notAfter(x), &end) != 1)
      return;
    auto& first = out.try_emplace(use, INT64_MAX).first->second;
    first = std::min<int64_t>(first, ::timegm(&end));
  };
  add(own, SSL_CTX_get0_certificate(context));
  STACK_OF(X509)* chain = nullptr;
  SSL_CTX_get_extra_chain_certs(context, &chain);
  for (int i = 0; i < sk_X509_num(chain); ++i)
    add(own, sk_X509_value(chain, i));
  auto* authorities
    = X509_STORE_get1_all_certs(SSL_CTX_get_cert_store(context));
  for (int i = 0; i < sk_X509_num(authorities); ++i)
    add(trusted, sk_X509_value(authorities, i));
  sk_X509_pop_free(authorities, X509_free);
}

} // namespace eventd::runtime
