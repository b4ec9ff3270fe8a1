// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How a node starts; node_actors.cpp has what it is made of.

#include "runtime/node/node.hpp"

#include <algorithm>
#include <chrono>
#include <thread>

#include <caf/actor_cast.hpp>
#include <caf/atom.hpp>
#include <spdlog/spdlog.h>
#include <unistd.h>

#include "actors/base/protocol/registration.hpp"
#include "actors/cluster/fitness.hpp"
#include "actors/extensions/queue/hub.hpp"
#include "runtime/base/config/directories.hpp"
#include "runtime/base/config/node_address.hpp"
#include "runtime/base/config/resources.hpp"
#include "runtime/base/net/clock.hpp"
#include "runtime/base/net/url.hpp"
#include "runtime/base/observe/certificate_warnings.hpp"
#include "runtime/base/observe/metrics.hpp"
#include "runtime/base/otlp/exporter.hpp"
#include "runtime/base/threads/scheduler.hpp"
#include "runtime/cluster/backup/backup_maker.hpp"
#include "runtime/cluster/tls.hpp"
#include "runtime/extensions/amqp_management/definitions.hpp"
#include "runtime/extensions/queues/view.hpp"
#include "runtime/gateway/bus/read_ahead.hpp"
#include "runtime/gateway/server/worker.hpp"
#include "runtime/node/file_limit.hpp"
#include "runtime/node/kube_files.hpp"
#include "runtime/node/secured_cluster.hpp"
#include "storage/raft/server_id.hpp"
#include "storage/rocks/set_aside.hpp"
#include "storage/state/identity.hpp"
#include "storage/state/recover.hpp"

namespace eventd::runtime {

namespace {

using namespace std::chrono_literals;

/// A node that is alone: its number, and its id in its Raft groups.
constexpr uint64_t alone_id = 1;

/// How long a node that is alone waits for its own shards at its start.
constexpr auto start_patience = 60s;

/// Whether the data directory can not be used as it is, now or later.
bool is_damage(const failure& x) {
  return x == ec::corrupt_store || x == ec::corrupt_record;
}

server_options server_options_of(const config& settings) {
  server_options options;
  options.io_threads = settings.io_threads;
  options.web = settings.web;
  options.balancers = settings.balancers;
  options.proxy = settings.proxy;
  options.node_id = settings.cluster ? settings.cluster->node_id : 1;
  options.data_dir = settings.data_dir;
  options.shards = settings.shards.value_or(limits::shards_default);
  // If the files cannot be used, the cluster says so when it starts.
  if (const auto& x = settings.cluster; x && !x->tls_cert.empty())
    if (auto tls = load_tls({x->tls_cert, x->tls_key, x->tls_ca}))
      add_expiry(options.cluster_certificates, tls->get(), "cluster",
                 "cluster-ca");
  options.access = settings.access;
  for (const auto& [name, text] : settings.services)
    if (auto url = parse_http_url(text); url && settings.access.checks_targets)
      options.access.targets.push_back('[' + url->host
                                       + "]:" + std::to_string(url->port));
  return options;
}

cluster_figures figures_of(const actors::shard_map& map, const cluster* links) {
  cluster_figures made;
  made.tls = links ? links->tls() : nullptr;
  for (uint32_t i = 0; i < map.shards(); ++i)
    made.leaders.push_back(map.owner(shard_id{i}));
  if (links)
    for (const auto& x : links->nodes())
      if (x.member && x.node != map.self())
        made.peers[x.node] = x.connected;
  if (auto fitness = map.fitness()) {
    for (size_t i = 0; i < actors::fault_kinds; ++i)
      made.unfit[reason_of(static_cast<actors::fault_kind>(i))] = false;
    for (const auto& fault : fitness->faults_of(map.self()))
      made.unfit[reason_of(fault.kind)] = fault.is_lasting;
  }
  return made;
}

} // namespace

system_config::system_config() {
  actors::register_types(*this);
  // The other half of the cores is for the I/O threads.
  use_scheduler(*this, std::max<size_t>(1, usable_cores() / 2));
}

node::node(const config& settings)
  : settings_(settings),
    spans_(otlp::start_export(server_options_of(settings).node_id,
                              settings.proxy)),
    started_us_(steady_us()),
    stats_(std::make_shared<actors::node_stats>(settings.memory_bytes_max)),
    tail_(std::make_shared<storage::tail_cache>(
      stats_->pool(memory_pool::tail_cache).bytes_max())),
    locals_(std::make_shared<actors::local_actors>()) {}

node::~node() {
  stop();
}

result<std::unique_ptr<node>>
node::start(const config& settings, const std::function<bool()>& interrupted,
            const std::vector<listener_spec>& more) {
  spdlog::info("eventd {} starts", EVENTD_VERSION);
  spdlog::info("I/O threads: {}", settings.io_threads);
  result<management::definitions> to_import;
  if (!settings.amqp_definitions.empty())
    to_import = management::read_definitions_file(settings.amqp_definitions);
  if (!to_import)
    return to_import.error();
  auto bounds = settings.bounds;
  auto files = raise_file_limit();
  auto connections = connections_for(files, bounds.connections_max);
  if (!connections)
    return connections.error();
  bounds.connections_max = *connections;
  bounds.deliveries_max
    = deliveries_for(files, *connections, settings.io_threads);
  bounds.idle_connections_max
    = idle_connections_for(files, *connections, settings.io_threads);
  std::unique_ptr<node> self{new node(settings)};
  self->settings_.open_tables_max = open_tables_for(files, *connections);
  auto kubernetes = follow_kube_access(settings.sources.kubeconfig);
  if (!kubernetes)
    return kubernetes.error();
  self->kubernetes_ = std::move(*kubernetes);
  self->system_ = std::make_unique<caf::actor_system>(self->caf_config_);
  auto options = server_options_of(settings);
  options.bounds = bounds;
  options.stats = self->stats_;
  options.listeners = self->listeners();
  options.listeners.insert(options.listeners.end(), more.begin(), more.end());
  options.wall_ms = wall_ms;
  options.mono_us = steady_us;
  auto bound = gateway::start(*self->system_, std::move(options));
  if (!bound)
    return bound.error();
  self->gateway_ = std::move(*bound);
  if (auto done = self->open(interrupted); !done)
    return done.error();
  self->spawn_indexer();
  self->spawn_disk_actors();
  self->spawn_shards();
  self->spawn_services();
  self->spawn_controller();
  self->spawn_membership();
  // Who is alone needs nobody: what is stored is there before the first
  // request.
  auto end = std::chrono::steady_clock::now() + start_patience;
  while (!self->cluster_ && self->map_->unserved()
         && std::chrono::steady_clock::now() < end)
    std::this_thread::sleep_for(1ms);
  self->spawn_eraser();
  self->serve();
  if (auto& worker = self->gateway_->first_worker();
      worker.shared().is_importing)
    spawn(worker.context(),
          import_at_start(worker, *self->amqp_, std::move(*to_import)));
  return self;
}

// -- storage ------------------------------------------------------------------

result<void> node::open(const std::function<bool()>& interrupted) {
  if (!settings_.cluster) {
    if (storage::waits_for_its_cluster(settings_.data_dir))
      return failure{ec::invalid_config,
                     "--data-dir: " + settings_.data_dir
                       + " was damaged, and its node gets its data from its "
                         "cluster; give --node-id, --cluster-listen and "
                         "--peers"};
    return open_as_it_is(interrupted);
  }
  if (auto mark = storage::damage_mark(settings_.data_dir))
    if (auto done = set_aside(*mark); !done)
      return done;
  auto done = open_as_it_is(interrupted);
  if (done || !is_damage(done.error()))
    return done;
  close();
  if (auto moved = set_aside(done.error().detail); !moved)
    return moved;
  return open_as_it_is(interrupted);
}

result<void> node::open_as_it_is(const std::function<bool()>& interrupted) {
  if (auto done = open_storage(); !done)
    return done;
  if (auto done = join_cluster(interrupted); !done)
    return done;
  return recover_shards();
}

result<void> node::set_aside(const std::string& why) {
  auto folder = storage::set_aside(settings_.data_dir, why);
  if (!folder)
    return folder.error();
  spdlog::error("the data directory is damaged: {}; its files are kept in {}, "
                "and the node joins its cluster again without them",
                why, *folder);
  return {};
}

void node::close() {
  recovered_.clear();
  map_.reset();
  cluster_.reset();
  reserve_.reset();
  database_.reset();
}

result<void> node::open_storage() {
  if (auto code = make_directories(settings_.data_dir))
    return failure{ec::io_error, "--data-dir: cannot create "
                                   + settings_.data_dir + ": "
                                   + code.message()};
  storage::database::options options;
  options.path = settings_.data_dir;
  options.shards = settings_.shards.value_or(limits::shards_default);
  options.compresses = settings_.compresses();
  options.has_copies = settings_.cluster.has_value();
  options.open_tables_max = settings_.open_tables_max;
  options.memtables_bytes = stats_->pool(memory_pool::memtables).bytes_max();
  options.block_cache_bytes
    = stats_->pool(memory_pool::block_cache).bytes_max();
  options.flush_threads = settings_.threads.flushes;
  options.warn = [](const std::string& why) { spdlog::warn("{}", why); };
  auto opened = storage::database::open(options);
  if (!opened)
    return opened.error();
  database_ = std::move(*opened);
  reserve_ = std::make_shared<storage::disk_reserve>(
    settings_.data_dir, limits::disk_reserve_bytes);
  if (settings_.shards && database_->shards() != *settings_.shards)
    spdlog::warn("the data directory has {} shards; --shards {} is ignored",
                 database_->shards(), *settings_.shards);
  spdlog::info("data directory {}: {} shards", settings_.data_dir,
               database_->shards());
  return {};
}

result<void> node::join_cluster(const std::function<bool()>& interrupted) {
  auto who = storage::load_identity(*database_);
  if (!who)
    return who.error();
  if (!settings_.cluster) {
    if (!who->cluster_id.empty())
      return failure{ec::invalid_config,
                     "--data-dir: " + settings_.data_dir + " belongs to node "
                       + std::to_string(storage::node_of(who->server))
                       + " of a cluster; give --node-id, --cluster-listen and "
                         "--peers"};
    map_ = std::make_shared<actors::shard_map>(alone_id, database_->shards());
    return storage::bootstrap(*database_, alone_id);
  }
  auto joined = cluster::start(
    *settings_.cluster, *database_, storage::was_set_aside(settings_.data_dir),
    [](const failure& why) { stop_hard("the data directory", why); });
  if (!joined)
    return joined.error();
  cluster_ = std::move(*joined);
  // Whoever asks is answered as late as where a shard has no leader.
  auto late = std::chrono::steady_clock::now()
              + std::chrono::milliseconds(limits::owner_patience_ms);
  auto formed = cluster_->form(interrupted, [&](const std::string& reason) {
    if (std::chrono::steady_clock::now() >= late)
      gateway_->hold("the cluster is not formed yet: " + reason);
  });
  if (!formed)
    return formed.error();
  if (!*formed)
    return failure{ec::shutting_down, "stopped before the cluster was formed"};
  server_ = cluster_->who().server;
  auto ledger = storage::sync_ledger::open(*database_, server_,
                                           settings_.cluster->election_ms);
  if (!ledger)
    return ledger.error();
  map_ = std::make_shared<actors::shard_map>(
    cluster_->node(), database_->shards(), std::move(*ledger));
  return {};
}

result<void> node::recover_shards() {
  for (uint32_t i = 0; i < database_->shards(); ++i) {
    storage::raft_driver::options options;
    options.shard = shard_id{i};
    options.id = server_;
    options.address
      = cluster_ ? settings_.cluster->listen : std::to_string(server_);
    options.seed = static_cast<unsigned>(steady_us()) + i;
    if (cluster_) {
      options.election_ms = settings_.cluster->election_ms;
      options.heartbeat_ms = settings_.cluster->heartbeat_ms;
    }
    auto recovered = storage::recover(*database_, options, steady_us() / 1'000);
    if (!recovered)
      return recovered.error();
    recovered_.push_back(
      std::make_shared<storage::recovered_shard>(std::move(*recovered)));
  }
  if (auto done = database_->mark_features(); !done)
    spdlog::warn("older versions may open this data: {}", done.error().detail);
  return {};
}

// -- serving ------------------------------------------------------------------

result<void> node::is_ready() const {
  auto ok = has_its_shards();
  if (ok)
    ok = has_roles();
  if (ok)
    has_started_ = true;
  return ok;
}

result<void> node::has_started() const {
  if (has_started_)
    return {};
  auto ok = has_leaders();
  if (ok)
    ok = has_roles();
  if (!ok)
    return failure{ec::not_ready, "the node is starting: " + ok.error().detail};
  has_started_ = true;
  return {};
}

result<void> node::may_serve_cluster() const {
  const auto& shared = gateway_->first_worker().shared();
  if (shared.security == cluster_security::secured)
    return shared.why_not_open();
  return {};
}

result<void> node::has_roles() const {
  if (const auto& shared = gateway_->first_worker().shared();
      shared.security != cluster_security::open)
    return shared.why_not_open();
  if (settings_.access.checks_callers && !gateway_->authority().now().rights)
    return failure{ec::not_ready, "the node does not know the roles yet"};
  if (gateway_->first_worker().shared().is_importing)
    return server_shared::still_importing();
  return {};
}

result<void> node::has_its_shards() const {
  if (auto now_ms = steady_us() / 1'000; stats_->disk.is_stalled(now_ms))
    return failure{ec::io_error,
                   "the disk is stalled: a write has taken "
                     + std::to_string(stats_->disk.delay_ms(now_ms) / 1'000)
                     + " s"};
  if (auto why = map_->why_unavailable(); !why.empty())
    return failure{ec::not_ready, std::string{why}};
  if (cluster_ && actors::needs_stalled_disk(cluster_->nodes()))
    return failure{ec::io_error, "too many other nodes are away or have a "
                                 "stalled disk; eventctl cluster names them"};
  if (reserve_->low())
    return failure{ec::no_space, reserve_->describe()};
  if (map_->lacks_room())
    return failure{ec::no_space, std::string{actors::why_no_room}};
  return has_leaders();
}

result<void> node::has_leaders() const {
  if (cluster_ && map_->ledger()->rolled_back_shards() != 0)
    return failure{ec::not_ready,
                   "this node's disk was rolled back; it catches up once the "
                   "other nodes are running"};
  auto leaderless = [this](const std::string& what) {
    auto why = cluster_ ? actors::why_no_majority(cluster_->nodes()) : "";
    return failure{ec::not_ready, why.empty() ? what : what + "; " + why};
  };
  if (auto shard = map_->unserved())
    return leaderless("shard " + std::to_string(shard->value)
                      + " has no leader that serves");
  if (map_->is_cut_off())
    return leaderless("this node cannot reach the leaders");
  if (map_->is_catching_up())
    return failure{
      ec::not_ready,
      "this node is catching up with shard 0, which has the objects"};
  return {};
}

actors::node_usage node::usage() const {
  const auto& memory = *stats_->memory;
  return {memory.heap_bytes(), memory.pressure_bytes(),
          memory.is_under_pressure(),
          static_cast<uint64_t>(steady_us() - started_us_) / 1'000,
          history_->own(), expiry_warnings()};
}

std::vector<std::string> node::expiry_warnings() const {
  std::lock_guard guard{gateway_mutex_};
  if (!gateway_)
    return {};
  certificate_ends ends;
  if (cluster_)
    add_expiry(ends, cluster_->tls().get(), "cluster", "cluster-ca");
  if (auto trusted = gateway_->authority().now().trusted) {
    add_expiry(ends, trusted->tls.get(), "server", "client-ca");
    if (trusted->previous_ca_end_s != 0)
      ends["previous-ca"] = trusted->previous_ca_end_s;
  }
  return certificate_warnings(ends, wall_ms() / 1'000);
}

void node::serve() {
  bus_wiring wiring;
  wiring.directory = directory_;
  wiring.store = controller_;
  wiring.sources = controller_;
  wiring.groups = group_forwarder_;
  wiring.queues = queues_;
  wiring.queue_view = make_queue_view(queues_);
  wiring.router = router_;
  wiring.resources = resources_;
  wiring.supervisor = supervisor_;
  wiring.catalog = controller_;
  wiring.cluster = membership_;
  if (cluster_)
    wiring.members
      = actors::member_versions{[x = cluster_.get()] { return x->nodes(); }};
  wiring.map = cluster_ ? map_ : nullptr;
  wiring.replicas = shards_;
  wiring.readers = readers_;
  wiring.figures = [this] { return figures_of(*map_, cluster_.get()); };
  wiring.usage = [this] { return usage(); };
  wiring.free_bytes = [reserve = reserve_] { return reserve->last_free(); };
  wiring.history = history_;
  wiring.backups = backups_ = std::make_shared<backup_maker>(backup_wiring{
    settings_.data_dir, database_.get(), system_.get(), shards_,
    link_ ? link_.handle() : caf::actor{}, map_, reserve_, queues_->members});
  wiring.erasers = [this] { return erasers(); };
  wiring.audit_readers = [this] { return audit_readers(); };
  wiring.erases = [stats = stats_] { return stats->erases.load(); };
  if (usable_cores() < read_ahead::ample_cores)
    wiring.competing_events
      = [stats = stats_] { return stats->events_committed.load(); };
  wiring.ready = [this] { return is_ready(); };
  wiring.started = [this] { return has_started(); };
  wiring.is_behind = [map = map_] { return map->is_behind(); };
  wiring.version = EVENTD_VERSION;
  auto& worker = gateway_->first_worker();
  auto may_be_secured = cluster_ && settings_.access.checks_accounts;
  if (may_be_secured)
    worker.shared().security = cluster_security::unknown;
  gateway_->serve(std::move(wiring));
  if (may_be_secured)
    spawn(worker.context(), watch_cluster_security(worker));
  spawn(worker.context(),
        record_history(worker.bus(), history_, queues_->wall_ms));
}

std::string node::local_url() const {
  const auto& host
    = settings_.access.tls ? settings_.plain_host : settings_.host;
  return origin_of(false,
                   host == "0.0.0.0" || host == "::" ? "localhost" : host,
                   gateway_->plain_port());
}

std::string node::url() const {
  return (settings_.access.tls ? "https://" : "http://")
         + node_address{settings_.host, gateway_->port()}.text();
}

} // namespace eventd::runtime
