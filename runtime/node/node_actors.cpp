// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The actors of a node and how they know each other.

#include <algorithm>
#include <cstdlib>
#include <utility>

#include <caf/actor_cast.hpp>
#include <caf/exit_reason.hpp>
#include <spdlog/spdlog.h>

#include "actors/base/filter/parsed_data.hpp"
#include "actors/base/text/debug_log.hpp"
#include "actors/channel/channel.hpp"
#include "actors/channel/index/indexer.hpp"
#include "actors/channel/reader/reader.hpp"
#include "actors/cluster/directory/directory.hpp"
#include "actors/cluster/forwarder.hpp"
#include "actors/cluster/membership.hpp"
#include "actors/control/controller/controller.hpp"
#include "actors/control/supervisor/supervisor.hpp"
#include "actors/group/group_forwarder.hpp"
#include "actors/log/mender/mender.hpp"
#include "actors/log/reclaimer/eraser.hpp"
#include "actors/log/reclaimer/reclaimer.hpp"
#include "actors/log/replica/replica.hpp"
#include "actors/log/scrubber/scrubber.hpp"
#include "actors/log/writer/log_writer.hpp"
#include "actors/objects/registry/channel_target.hpp"
#include "runtime/base/cloudevents/cloudevents.hpp"
#include "runtime/base/config/resources.hpp"
#include "runtime/base/file/file_access.hpp"
#include "runtime/base/net/clock.hpp"
#include "runtime/base/net/neighbours.hpp"
#include "runtime/base/text/yaml.hpp"
#include "runtime/base/threads/compute_pool.hpp"
#include "runtime/base/threads/scheduler.hpp"
#include "runtime/node/node.hpp"
#include "storage/rocks/erasure.hpp"

namespace eventd::runtime {

namespace {

template <spdlog::level::level_enum Level>
void log_for_actor(const std::string& line) {
  spdlog::log(Level, "{}", without_url_secrets(line));
}

/// Whether an actor ended because the node stops.
bool is_stop(const caf::error& why) {
  return why == caf::exit_reason::user_shutdown;
}

/// Returns the clock for timestamps, timers and expiry.
std::function<int64_t()>
clock_of(const std::shared_ptr<actors::shard_map>& map) {
  if (!map->ledger())
    return wall_ms;
  return [map] { return map->clock().now_ms(wall_ms(), steady_us() / 1'000); };
}

/// `nodes` is null on a single node.
actors::member_versions members_of(cluster* nodes) {
  return nodes ? actors::member_versions{[nodes] { return nodes->nodes(); }}
               : actors::member_versions{};
}

std::vector<caf::actor>
untyped_handles(const std::vector<actors::shard_actor>& shards) {
  std::vector<caf::actor> handles;
  for (const auto& shard : shards)
    handles.push_back(caf::actor_cast<caf::actor>(shard));
  return handles;
}

/// Says by how much the machine's clock was set back, from a second on.
void warn_of_clock(int64_t back_ms) {
  if (back_ms >= 1'000)
    spdlog::warn("the machine's clock went back by {} s: new events have its "
                 "time unless most nodes disagree, and older ones keep theirs",
                 back_ms / 1'000);
}

/// Warns at most once a minute if it is called every second.
void warn_of_dedup_memory(const actors::node_stats& stats, uint64_t second) {
  const auto& pool = stats.pool(memory_pool::dedup_windows);
  if (second % 60 == 0 && pool.used() > pool.bytes_max() / 20 * 19)
    spdlog::warn("the dedup windows are at their limit of {}, which slows "
                 "publishing down; shorten the windows of busy channels",
                 storage::in_mib(pool.bytes_max()));
}

/// Returns the first document of a text in YAML or JSON, or null.
result<boost::json::value> first_document(std::string_view text) {
  auto all = parse_manifests(text);
  if (!all)
    return all.error();
  return all->empty() ? boost::json::value{} : std::move(all->front());
}

} // namespace

void stop_hard(const std::string& who, const failure& why) {
  spdlog::critical("{} failed: {}: {}; the node stops", who, name_of(why.code),
                   why.detail);
  // Not a shutdown of the log: other threads may be in it.
  spdlog::default_logger()->flush();
  std::_Exit(3);
}

template <class Handle>
void node::watch(const Handle& whom, const char* name) {
  caf::actor_cast<caf::abstract_actor*>(whom)->attach_functor(
    [name](const caf::error& why) {
      if (!is_stop(why))
        stop_hard(name, from_caf(why));
    });
}

void node::spawn_indexer() {
  auto warn = log_for_actor<spdlog::level::warn>;
  storage::index_files::options files{settings_.data_dir + "/index",
                                      database_->unique_id() + ' '
                                        + std::to_string(server_),
                                      {},
                                      warn};
  for (const auto& shard : recovered_)
    files.ends.merge(storage::channel_ends(*shard));
  index_ = std::make_shared<storage::node_index>(
    std::move(files), stats_->pool(memory_pool::indexer).bytes_max());
  indexer_ = system_->spawn<caf::detached>(
    actors::indexer,
    actors::indexer_wiring{database_.get(), index_, stats_, reserve_, warn,
                           members_of(cluster_.get())});
}

/// Those that write and read the database, and those that see to its damages.
void node::spawn_disk_actors() {
  disk_probe_
    = std::make_unique<disk_probe>(settings_.data_dir, *reserve_, stats_->disk);
  if (cluster_)
    link_ = actors::link_holder{*system_,
                                {locals_, cluster_.get(),
                                 [] { return steady_us() / 1'000; },
                                 cluster_->who().boot_id}};
  auto warn = log_for_actor<spdlog::level::warn>;
  log_writer_ = system_->spawn(
    actors::log_writer,
    actors::log_writer_wiring{
      database_.get(), stats_, steady_us,
      [](const failure& why) { stop_hard("the log writer", why); }, warn,
      map_->ledger()});
  let_block(caf::actor_cast<caf::actor>(log_writer_));
  // Blocks for as long as a compaction takes.
  reclaimer_ = system_->spawn<caf::detached>(
    actors::reclaimer,
    actors::reclaimer_wiring{database_.get(), reserve_, warn, indexer_});
  if (cluster_) {
    actors::mender_wiring mending{
      database_.get(), locals_, link_.handle(), log_writer_, {},
      stats_,          warn,    map_,           reserve_};
    mending.peers = [this] {
      std::vector<uint64_t> others;
      for (const auto& x : cluster_->nodes())
        if (x.node != cluster_->node())
          others.push_back(x.node);
      return others;
    };
    mender_ = system_->spawn<caf::detached>(actors::mender, std::move(mending));
    // Reads all of the disk, slowly.
    scrubber_ = system_->spawn<caf::detached>(
      actors::scrubber,
      actors::scrubber_wiring{database_.get(), mender_, stats_, warn,
                              settings_.data_dir, wall_ms});
  }
  auto entries = std::make_shared<storage::entry_cache>(
    stats_->pool(memory_pool::read_cache).bytes_max());
  // A cold read blocks on the disk.
  auto spawn_reader = [&] {
    return system_->spawn<caf::detached>(actors::reader, database_.get(),
                                         stats_, mender_, log_writer_, entries,
                                         index_, tail_);
  };
  for (size_t i = 0; i < settings_.threads.readers; ++i)
    readers_.push_back(spawn_reader());
  // Followers must not wait behind the reads of users.
  raft_reader_ = spawn_reader();
}

/// Tells the log and the other nodes how the disk is doing.
void node::report_disk() {
  auto now_ms = steady_us() / 1'000;
  if (cluster_)
    cluster_->announce_disk(stats_->disk.delay_ms(now_ms));
  auto is_stalled = stats_->disk.is_stalled(now_ms);
  if (std::exchange(was_stalled_, is_stalled) == is_stalled)
    return;
  if (is_stalled)
    spdlog::error("the disk is stalled: a write to {} has taken {} s; the node "
                  "is not ready until the disk recovers",
                  settings_.data_dir, stats_->disk.delay_ms(now_ms) / 1'000);
  else
    spdlog::warn("the disk has recovered");
}

void node::spawn_shards() {
  log_time newest;
  for (const auto& shard : recovered_)
    for (const auto& [id, channel] : shard->state.channels())
      newest = std::max(newest, channel.stored_at);
  warn_of_clock(static_cast<int64_t>(newest.value) - wall_ms());
  for (uint32_t i = 0; i < database_->shards(); ++i) {
    actors::replica_wiring wiring;
    wiring.shard = shard_id{i};
    wiring.recovered = std::move(recovered_[i]);
    wiring.log_writer = log_writer_;
    wiring.reclaimer = reclaimer_;
    wiring.rules = &database_->rules();
    wiring.tail = tail_;
    wiring.index = index_;
    wiring.stats = stats_;
    wiring.reserve = reserve_;
    wiring.server = server_;
    wiring.wall_ms = clock_of(map_);
    wiring.reader = raft_reader_;
    wiring.warn = log_for_actor<spdlog::level::err>;
    wiring.outlet = cluster_.get();
    wiring.map = map_;
    wiring.note = log_for_actor<spdlog::level::info>;
    if (cluster_) {
      wiring.start_distance = settings_.cluster->raft_log_entries;
      wiring.election_ms = settings_.cluster->election_ms;
      wiring.heartbeat_ms = settings_.cluster->heartbeat_ms;
    }
    wiring.link = link_ ? link_.handle() : caf::actor{};
    shards_.push_back(system_->spawn(actors::replica, std::move(wiring)));
  }
  recovered_.clear();
}

void node::spawn_services() {
  actors::limit_parsed_data(stats_->pool(memory_pool::parsed_data).bytes_max());
  if (cluster_)
    cluster_->serve(shards_, link_);
  actors::directory_wiring directory;
  directory.forwarding = {map_, locals_, link_ ? link_.handle() : caf::actor{}};
  directory_ = system_->spawn(actors::directory, directory);
  auto sending = gateway_->sender_wiring(directory_);
  sending.memory = stats_->memory;
  channel_sender_ = actors::spawn_channel_sender(*system_, sending);
  group_forwarder_ = actors::make_group_forwarder(
    *system_, directory.forwarding, sending.check,
    {hosts_, gateway_->service_check()});
  // Each source and subscription has a copy of the router.
  auto own = std::make_shared<const std::vector<std::string>>(sending.own_urls);
  router_ = {sending.http, channel_sender_, group_forwarder_, hosts_,
             [own](auto url) { return actors::may_be_channel(url, *own); }};
  make_engines();
  actors::supervisor_wiring wiring;
  wiring.engines = engines_;
  wiring.shards = shards_;
  wiring.readers = readers_;
  wiring.index = index_;
  wiring.members = members_of(cluster_.get());
  wiring.directory = directory_;
  wiring.router = router_;
  wiring.groups = group_forwarder_;
  wiring.compute = std::bind_front(&compute_pool::add, gateway_->pool());
  wiring.tail = tail_;
  wiring.stats = stats_;
  wiring.wall_ms = clock_of(map_);
  wiring.reserve = reserve_;
  wiring.map = map_;
  wiring.locals = locals_;
  wiring.vital.push_back({"the log writer", log_writer_.address()});
  for (size_t i = 0; i < shards_.size(); ++i)
    wiring.vital.push_back(
      {"the replica of shard " + std::to_string(i), shards_[i].address()});
  wiring.pauses_deliveries = settings_.pauses_deliveries;
  if (wiring.pauses_deliveries)
    spdlog::warn("--pause-deliveries: no Subscription or Trigger on this node "
                 "delivers events until it restarts without that flag");
  wiring.fatal = stop_hard;
  wiring.warn = log_for_actor<spdlog::level::warn>;
  supervisor_ = system_->spawn(actors::supervisor, std::move(wiring));
  locals_->set_reader(caf::actor_cast<caf::actor>(raft_reader_));
  locals_->set_supervisor(caf::actor_cast<caf::actor>(supervisor_));
  locals_->set_replicas(untyped_handles(shards_));
  watch_services();
}

/// Whoever waits for one of these would wait for ever.
void node::watch_services() {
  watch(supervisor_, "the supervisor");
  watch(directory_, "the directory");
  watch(channel_sender_, "the channel sender");
  watch(reclaimer_, "the reclaimer");
  watch(indexer_, "the indexer");
  for (const auto& reader : readers_)
    watch(reader, "a reader");
  watch(raft_reader_, "the replicas' reader");
  if (mender_)
    watch(mender_, "the mender");
  if (scrubber_)
    watch(scrubber_, "the scrubber");
}

void node::start_host() {
  host_ = host_thread::start(
    *system_,
    {.allowed = settings_.sources,
     .data_dir = settings_.data_dir,
     .proxy = settings_.proxy,
     .guard = gateway_->authority().targets(),
     .engines = engines_,
     .memory = stats_->memory,
     .around = {hosts_, std::bind_front(&gateway::serve_pod, gateway_.get())}});
}

void node::spawn_controller() {
  actors::forwarder_wiring forwarding{map_, locals_,
                                      link_ ? link_.handle() : caf::actor{}};
  actors::call_address to;
  to.kind = actors::call_target::resources;
  resources_ = caf::actor_cast<actors::resources_actor>(
    actors::make_forwarder(*system_, forwarding, to));
  actors::controller_wiring wiring;
  wiring.shards = shards_;
  wiring.supervisor = supervisor_;
  wiring.directory = directory_;
  wiring.map = map_;
  wiring.stats = stats_;
  wiring.forwarding = forwarding;
  wiring.services = settings_.services;
  wiring.hosts = hosts_;
  wiring.allowed = policy_of(settings_.sources);
  wiring.engines = engines_;
  wiring.engine_names = settings_.engines;
  wiring.checks_callers = settings_.access.checks_callers;
  start_host();
  wiring.outlets.host = host_->handle();
  wiring.outlets.router = router_;
  wiring.groups = group_forwarder_;
  wiring.outlets.own_url = local_url();
  wiring.outlets.own_port = gateway_->port();
  wiring.outlets.tokens = gateway_->tokens();
  wiring.outlets.sink_url = gateway_->sink_urls(local_url());
  wiring.outlets.event_json
    = [](const event_view& x) { return cloudevents::to_structured(x).body; };
  wiring.outlets.cluster = kubernetes_;
  wiring.outlets.public_url = settings_.web.public_url;
  wiring.wall_ms = clock_of(map_);
  wiring.new_uid = new_uuid;
  wiring.parse_yaml = first_document;
  wiring.note = log_for_actor<spdlog::level::info>;
  wiring.warn = log_for_actor<spdlog::level::warn>;
  wiring.every_second = [this, link = link_, watch = clock_watch{},
                         second = uint64_t{0},
                         told = std::vector<std::string>{}]() mutable {
    for (auto before = std::exchange(told, expiry_warnings());
         const auto& warning : told)
      if (std::ranges::count(before, warning) == 0)
        spdlog::warn("{}", warning);
    warn_of_dedup_memory(*stats_, ++second);
    report_disk();
    if (link)
      link->sweep();
    warn_of_clock(watch.went_back(wall_ms(), steady_us() / 1'000));
  };
  wiring.members = members_of(cluster_.get());
  wiring.queues = queues_ = std::make_shared<actors::queue_hub>(
    *system_, forwarding, wiring.members, wiring.wall_ms, stats_->memory);
  locals_->set(actors::call_target::queue, actors::connections_name,
               actors::serve_connections(*system_, queues_->connections));
  controller_ = system_->spawn(actors::controller, std::move(wiring));
  watch(controller_, "the controller");
  caf::anon_send(directory_, actors::atom::consult_v,
                 caf::actor_cast<caf::actor>(controller_));
}

void node::spawn_membership() {
  if (!cluster_)
    return;
  actors::membership_wiring members;
  members.shards = shards_;
  members.map = map_;
  members.link = link_.handle();
  members.cluster_id = cluster_->who().cluster_id;
  members.server = server_;
  members.nodes = [this] { return cluster_->nodes(); };
  members.know = [this](const std::vector<storage::raft_server>& xs) {
    cluster_->know(xs);
  };
  members.place = [map = map_](actors::belonging x) {
    map->set_place(x);
    if (x == actors::belonging::removed)
      spdlog::warn("{}: stop it, and empty its directory before it joins again",
                   actors::why_outside(x));
    else if (x == actors::belonging::awaited)
      spdlog::info("{}", actors::why_outside(x));
    else
      spdlog::info("this node is taken into the cluster");
  };
  members.may_dial = [this](uint64_t node, const std::string& address) {
    return cluster_->may_dial(node, address);
  };
  members.note = log_for_actor<spdlog::level::info>;
  members.warn = log_for_actor<spdlog::level::warn>;
  members.usage = [this] { return usage(); };
  members.peers = cluster_.get();
  members.wall_ms = wall_ms;
  members.election_ms = settings_.cluster->election_ms;
  members.reserve = reserve_;
  members.waits_for = [this] {
    auto ready = has_its_shards();
    return ready ? std::string{} : ready.error().detail;
  };
  membership_ = system_->spawn(actors::membership, std::move(members));
  locals_->set_membership(caf::actor_cast<caf::actor>(membership_));
  watch(membership_, "the membership");
}

void node::spawn_eraser() {
  actors::eraser_wiring wiring;
  wiring.shards = shards_;
  wiring.reclaimer = reclaimer_;
  wiring.map = map_;
  wiring.link = link_.handle();
  wiring.stats = stats_;
  wiring.times = settings_.reclaim.times;
  wiring.times.node = map_->self();
  wiring.last_ms = storage::last_erasure_ms(settings_.data_dir, wall_ms());
  wiring.wall_ms = wall_ms;
  wiring.note = log_for_actor<spdlog::level::info>;
  wiring.warn = log_for_actor<spdlog::level::warn>;
  if (cluster_)
    wiring.is_member_away = [links = cluster_.get()] {
      return std::ranges::any_of(links->nodes(), [links](const auto& x) {
        return x.member && !x.connected && x.node != links->node();
      });
    };
  eraser_ = system_->spawn(actors::eraser, std::move(wiring));
  locals_->set_eraser(caf::actor_cast<caf::actor>(eraser_));
  watch(eraser_, "the eraser");
  start_audit_reader();
}

void node::start_audit_reader() {
  const auto& audit = gateway_->authority().audit;
  if (!audit.is_open())
    return;
  auto serve
    = [](std::string folder) -> actors::audit_reader_actor::behavior_type {
    return {[folder](actors::atom::read, bool is_for_refusals, int64_t since_ms,
                     const std::string& after) {
      return to_caf(
        access::read_audit_page(folder, {is_for_refusals, since_ms, after}));
    }};
  };
  audit_reader_ = system_->spawn<caf::detached>(serve, audit.folder());
  locals_->set_audit_reader(caf::actor_cast<caf::actor>(audit_reader_));
}

template <class Handle>
std::map<uint64_t, Handle> node::on_all_nodes(const Handle& own,
                                              actors::call_target kind) const {
  std::map<uint64_t, Handle> all{{map_->self(), own}};
  if (cluster_)
    for (const auto& x : cluster_->nodes())
      if (x.member && x.node != map_->self())
        all[x.node] = caf::actor_cast<Handle>(
          actors::make_forwarder(*system_, {map_, locals_, link_.handle()},
                                 actors::call_address{x.node, kind}));
  return all;
}

std::map<uint64_t, actors::eraser_actor> node::erasers() const {
  return on_all_nodes(eraser_, actors::call_target::eraser);
}

std::map<uint64_t, actors::audit_reader_actor> node::audit_readers() const {
  return on_all_nodes(audit_reader_, actors::call_target::audit_reader);
}

void node::end_actors() {
  auto end = [](auto& actor) {
    if (actor)
      caf::anon_send_exit(actor, caf::exit_reason::user_shutdown);
    actor = nullptr;
  };
  locals_->clear();
  if (link_)
    link_->close();
  link_ = {};
  group_forwarder_ = nullptr;
  resources_ = nullptr;
  queues_ = nullptr;
  router_ = {};
  end(eraser_);
  end(audit_reader_);
  end(membership_);
  end(controller_);
  end(supervisor_);
  end(channel_sender_);
  end(directory_);
  for (auto& shard : shards_)
    end(shard);
  for (auto& reader : readers_)
    end(reader);
  end(raft_reader_);
  end(scrubber_);
  end(mender_);
  end(reclaimer_);
  end(indexer_);
  end(log_writer_);
}

} // namespace eventd::runtime
