// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tests/simulation/full_node.hpp"

#include <algorithm>
#include <chrono>
#include <stdexcept>
#include <utility>

#include <caf/mailbox_element.hpp>
#include <caf/make_actor.hpp>
#include <caf/monitorable_actor.hpp>

#include "actors/channel/index/indexer.hpp"
#include "actors/channel/reader/reader.hpp"
#include "actors/cluster/directory/directory.hpp"
#include "actors/control/controller/controller.hpp"
#include "actors/control/supervisor/supervisor.hpp"
#include "actors/group/group_forwarder.hpp"
#include "actors/log/mender/mender.hpp"
#include "actors/log/reclaimer/reclaimer.hpp"
#include "actors/log/replica/replica.hpp"
#include "actors/log/writer/log_writer.hpp"
#include "actors/objects/registry/channel_target.hpp"
#include "actors/subscription/subscription.hpp"
#include "storage/codec/key.hpp"
#include "storage/log/records.hpp"
#include "storage/raft/server_id.hpp"
#include "storage/state/identity.hpp"
#include "storage/state/recover.hpp"

namespace eventd::tests {

using namespace actors;

namespace {

/// This is so low that a node that was away for a second needs a snapshot.
constexpr uint64_t kept_entries = 8;

/// Hands each message to a function.
class port_actor final : public caf::monitorable_actor {
public:
  using taker = std::function<void(caf::mailbox_element&)>;

  port_actor(caf::actor_config& config, taker take)
    : caf::monitorable_actor(config), take_(std::move(take)) {}

  using caf::abstract_actor::enqueue;
  void enqueue(caf::mailbox_element_ptr what, caf::execution_unit*) override {
    take_(*what);
  }

private:
  taker take_;
};

/// Sends nothing once its node is dead.
class mortal_outlet final : public peer_outlet {
public:
  mortal_outlet(peer_outlet& peers, const bool& is_dead)
    : peers_(peers), is_dead_(is_dead) {}

  bool send(uint64_t node, std::shared_ptr<const std::string> x) override {
    return !is_dead_ && peers_.send(node, std::move(x));
  }
  bool send_control(uint64_t node,
                    std::shared_ptr<const std::string> x) override {
    return !is_dead_ && peers_.send_control(node, std::move(x));
  }
  uint32_t version(uint64_t node) const override {
    return is_dead_ ? 0 : peers_.version(node);
  }
  int64_t disk_delay_ms(uint64_t node) const override {
    return is_dead_ ? 0 : peers_.disk_delay_ms(node);
  }

private:
  peer_outlet& peers_;
  const bool& is_dead_;
};

template <class T>
void throw_unless(const result<T>& x) {
  if (!x)
    throw std::runtime_error(x.error().detail);
}

int64_t microseconds_of(caf::actor_clock::time_point x) {
  return std::chrono::ceil<std::chrono::microseconds>(x.time_since_epoch())
    .count();
}

} // namespace

full_node::full_node(uint64_t id, const std::string& directory, int64_t now_us,
                     uint32_t seed, surroundings around)
  : id_(id), seed_(seed), around_(std::move(around)),
    outlet_(std::make_unique<mortal_outlet>(*around_.peers, is_dead_)),
    origin_us_(steady_us() - now_us),
    tail_(std::make_shared<storage::tail_cache>(size_t{1} << 16)),
    stats_(std::make_shared<node_stats>()) {
  open(directory);
  open_index(directory);
  seen_servers_[id] = around_.server;
  known_servers_ = log_of(0).servers;
  reserve_ = std::make_shared<storage::disk_reserve>(
    "", limits::disk_reserve_bytes,
    [this](const std::string&) { return free_bytes_; });
  auto ledger = storage::sync_ledger::open(*database_, around_.server,
                                           around_.election_ms);
  throw_unless(ledger);
  forwarding_.map = map_
    = std::make_shared<shard_map>(id, full_shards, *ledger);
  forwarding_.locals = std::make_shared<local_actors>();
  link_ = link_holder{world_.system,
                      {forwarding_.locals, outlet_.get(),
                       [this] { return steady_us() / 1'000; },
                       uint64_t{seed} << 32 | 1}};
  forwarding_.link = link_.handle();
  spawn_port();
  spawn_shards();
  spawn_services();
  spawn_controller();
  if (around_.moves_leads)
    spawn_membership();
}

full_node::~full_node() {
  is_dead_ = true;
  // SUPERVISOR ends its children only when it is asked to stop.
  caf::anon_send(supervisor_, atom::stop_v);
  world_.advance(rest_ms_max + 500);
  forwarding_.locals->clear();
  link_->close();
  auto end = [this](const auto& x) {
    caf::anon_send_exit(x, caf::exit_reason::user_shutdown);
    world_.run();
  };
  if (membership_)
    end(membership_);
  end(controller_);
  end(supervisor_);
  end(channel_sender_);
  end(directory_);
  std::ranges::for_each(shards_, end);
  end(reader_);
  if (mender_)
    end(mender_);
  caf::anon_send_exit(indexer_, caf::exit_reason::kill);
  end(reclaimer_);
  end(slow_disk_);
  end(writer_);
  gate_->waiting.clear();
  askers_.clear();
  world_.run();
  world_.sched.clock().cancel_all();
}

// -- what it is made of -------------------------------------------------------

void full_node::open(const std::string& directory) {
  storage::database::options options;
  options.path = directory;
  options.shards = full_shards;
  auto opened = storage::database::open(options);
  throw_unless(opened);
  database_ = std::move(*opened);
  // After a few restarts, RocksDB would compact on a thread of its own. Chance
  // would then decide which trimmed entries it removes, and so change the run.
  for (uint32_t i = 0; i < full_shards; ++i)
    throw_unless(
      database_->compact(storage::log_family(shard_id{i}), "", "\xff"));
  auto who = storage::load_identity(*database_);
  throw_unless(who);
  if (who->bootstrapped)
    return;
  who->server = around_.server;
  who->cluster_id = "simulation";
  for (uint64_t id = 1; id <= around_.founders; ++id)
    who->founders.push_back({id, std::to_string(id)});
  throw_unless(storage::bootstrap_shards(*database_, *who, who->founders));
}

/// The runs are tiny, and at node 2 most hashes collide.
void full_node::open_index(const std::string& directory) {
  index_folder_ = directory + "/index";
  storage::index_files::options files{index_folder_, database_->unique_id()};
  files.new_secret = {seed_, id_};
  for (shard_id shard; shard.value < full_shards; ++shard) {
    auto state = storage::shard_state::load(*database_, shard);
    throw_unless(state);
    for (const auto& [id, channel] : state->channels())
      files.ends[id] = channel.end;
  }
  index_ = std::make_shared<storage::node_index>(
    files, 1 << 16,
    storage::index_tuning{.run_events = 16,
                          .recent_events = around_.recent_events,
                          .hash_mask = id_ == 2 ? 7 : UINT64_MAX});
}

void full_node::spawn_port() {
  port_actor::taker take = [this](caf::mailbox_element& x) {
    if (is_dead_)
      return;
    if (x.mid.is_response())
      return around_.response(x.mid.request_id().integer_value(),
                              x.move_content_to_message());
    auto ticket = uint64_t{seed_} << 32 | ++tickets_;
    if (x.mid.is_request())
      askers_[ticket] = {x.sender, x.mid};
    around_.request(ticket, x.move_content_to_message());
  };
  auto& system = world_.system;
  caf::actor_config config;
  port_ = caf::make_actor<port_actor, caf::actor>(
    system.next_actor_id(), system.node(), &system, config, std::move(take));
}

void full_node::spawn_mender() {
  auto peers = [this] {
    std::vector<uint64_t> others;
    for (uint64_t id = 1; id <= around_.nodes; ++id)
      if (id != id_)
        others.push_back(id);
    return others;
  };
  mender_ = world_.system.spawn(
    mender, mender_wiring{database_.get(), forwarding_.locals, forwarding_.link,
                          writer_, peers, stats_, around_.note, map_});
}

void full_node::spawn_shards() {
  auto& system = world_.system;
  // Writes take their time at the gate, so the writer's own statistics are
  // unused.
  writer_
    = system.spawn(log_writer, log_writer_wiring{database_.get(),
                                                 std::make_shared<node_stats>(),
                                                 [this] { return steady_us(); },
                                                 {},
                                                 {},
                                                 map_->ledger()});
  gate_->holds = true;
  slow_disk_ = system.spawn(run_write_gate, gate_, writer_);
  reclaimer_ = system.spawn(
    reclaimer, reclaimer_wiring{database_.get(), nullptr, around_.note});
  if (around_.has_mender)
    spawn_mender();
  reader_ = system.spawn(reader, database_.get(), stats_, mender_, writer_,
                         std::make_shared<storage::entry_cache>(1 << 20),
                         index_, tail_);
  std::vector<caf::actor> replicas;
  for (uint32_t i = 0; i < full_shards; ++i) {
    storage::raft_driver::options options;
    options.shard = shard_id{i};
    options.id = around_.server;
    options.election_ms = around_.election_ms;
    options.address = std::to_string(id_);
    options.seed = seed_ + i;
    auto recovered = storage::recover(*database_, options, steady_us() / 1'000);
    throw_unless(recovered);
    replica_wiring wiring;
    wiring.shard = shard_id{i};
    wiring.recovered
      = std::make_shared<storage::recovered_shard>(std::move(*recovered));
    wiring.log_writer = slow_disk_;
    wiring.reclaimer = reclaimer_;
    wiring.rules = &database_->rules();
    wiring.tail = tail_;
    wiring.index = index_;
    wiring.stats = stats_;
    wiring.reserve = reserve_;
    wiring.server = around_.server;
    wiring.election_ms = around_.election_ms;
    wiring.reader = reader_;
    wiring.outlet = outlet_.get();
    wiring.map = map_;
    wiring.link = forwarding_.link;
    wiring.start_distance = kept_entries;
    wiring.wall_ms = [this] { return wall_ms(); };
    wiring.note = around_.note;
    wiring.warn = [this](const std::string& line) {
      (line.ends_with(why_diverged) ? around_.diverged : around_.note)(line);
    };
    shards_.push_back(system.spawn(replica, std::move(wiring)));
    replicas.push_back(untyped(shards_.back()));
  }
  forwarding_.locals->set_replicas(std::move(replicas));
  forwarding_.locals->set_reader(untyped(reader_));
}

void full_node::spawn_services() {
  auto& system = world_.system;
  indexer_
    = system.spawn(indexer, indexer_wiring{database_.get(), index_, stats_,
                                           reserve_, around_.note});
  directory_wiring names;
  names.forwarding = forwarding_;
  directory_ = system.spawn(actors::directory, std::move(names));
  channel_sender_ = spawn_channel_sender(
    system, {directory_, caf::actor_cast<dispatcher_actor>(port_)});
  group_forwarder_ = make_group_forwarder(system, forwarding_);
  router_ = {caf::actor_cast<dispatcher_actor>(port_), channel_sender_,
             group_forwarder_, hosts_,
             [](std::string_view url) { return may_be_channel(url, {}); }};
  supervisor_wiring wiring;
  wiring.shards = shards_;
  wiring.reserve = reserve_;
  wiring.readers = {reader_};
  wiring.index = index_;
  wiring.directory = directory_;
  wiring.router = router_;
  wiring.groups = group_forwarder_;
  wiring.tail = tail_;
  wiring.stats = stats_;
  wiring.wall_ms = [this] { return wall_ms(); };
  wiring.map = map_;
  wiring.locals = forwarding_.locals;
  wiring.vital.push_back({"the log writer", writer_.address()});
  for (const auto& x : shards_)
    wiring.vital.push_back({"a replica", x.address()});
  wiring.fatal = [this](const std::string& who, const failure& why) {
    if (!is_dead_)
      around_.fatal(who + " failed with " + std::string{name_of(why.code)}
                    + ": " + why.detail);
  };
  wiring.warn = std::bind_front(&full_node::warn, this);
  supervisor_ = system.spawn(supervisor, std::move(wiring));
  forwarding_.locals->set_supervisor(untyped(supervisor_));
}

/// No fault of the network, of a disk or of another node may crash an actor.
void full_node::warn(const std::string& line) {
  around_.note(line);
  if (!is_dead_ && stats_->actor_restarts > 0)
    around_.fatal(line);
}

void full_node::spawn_controller() {
  controller_wiring wiring;
  wiring.shards = shards_;
  wiring.supervisor = supervisor_;
  wiring.directory = directory_;
  wiring.map = map_;
  wiring.stats = stats_;
  wiring.forwarding = forwarding_;
  wiring.outlets.host = caf::actor_cast<host_actor>(port_);
  wiring.outlets.router = router_;
  wiring.groups = group_forwarder_;
  wiring.hosts = hosts_;
  wiring.allowed.program_dirs = {"/opt"};
  wiring.outlets.own_url = "http://eventd.invalid";
  wiring.outlets.cluster.url = "http://kubernetes.invalid";
  wiring.wall_ms = [this] { return wall_ms(); };
  wiring.new_uid
    = [this] { return std::to_string(seed_) + '-' + std::to_string(++uids_); };
  wiring.note = around_.note;
  wiring.warn = std::bind_front(&full_node::warn, this);
  wiring.every_second = [this] { link_->sweep(); };
  wiring.members = member_versions{[this] { return nodes(); }};
  wiring.queues = hub_ = std::make_shared<queue_hub>(
    world_.system, forwarding_, wiring.members, wiring.wall_ms);
  controller_ = world_.system.spawn(actors::controller, std::move(wiring));
  caf::actor_cast<caf::abstract_actor*>(controller_)
    ->attach_functor([this](const caf::error& why) {
      if (!is_dead_)
        around_.fatal("the controller failed: " + from_caf(why).detail);
    });
  caf::anon_send(directory_, atom::consult_v, controller());
}

void full_node::spawn_membership() {
  membership_wiring wiring;
  wiring.shards = shards_;
  wiring.map = map_;
  wiring.peers = outlet_.get();
  wiring.link = forwarding_.link;
  wiring.server = around_.server;
  wiring.nodes = [this] { return nodes(); };
  wiring.know = [this](const auto& servers) { known_servers_ = servers; };
  wiring.may_dial = [](uint64_t, const std::string&) { return result<void>{}; };
  wiring.place = [this](belonging x) { map_->set_place(x); };
  wiring.note = wiring.warn = around_.note;
  wiring.wall_ms = [this] { return own_wall_ms(); };
  wiring.election_ms = around_.election_ms;
  wiring.reserve = reserve_;
  membership_ = world_.system.spawn(actors::membership, std::move(wiring));
  caf::actor_cast<caf::abstract_actor*>(membership_)
    ->attach_functor([this](const caf::error& why) {
      if (!is_dead_)
        around_.fatal("the membership failed: " + from_caf(why).detail);
    });
  forwarding_.locals->set_membership(membership());
}

/// Follows `runtime::cluster::nodes`.
std::vector<node_view> full_node::nodes() {
  std::vector<node_view> all;
  for (uint64_t id = 1; id <= around_.nodes; ++id) {
    auto server = seen_servers_[id];
    auto is_member = std::ranges::any_of(known_servers_, [&](const auto& x) {
      return storage::node_of(x.id) == id
             && (server != 0 || x.id != storage::server_id(id, 0));
    });
    all.push_back(
      {id, std::to_string(id), server, id == id_ || outlet_->connected(id),
       "this", false, is_member, UINT32_MAX,
       disk_health::state_of(outlet_->disk_delay_ms(id), around_.election_ms)});
    all.back().has_stalled = around_.has_stalled && around_.has_stalled(id);
  }
  return all;
}

stored_log full_node::log_of(uint32_t shard) const {
  auto raft = storage::load_raft(*database_, shard_id{shard}).value().value();
  auto applied
    = load_index(*database_, storage::state_row::applied, shard_id{shard})
        .value();
  stored_log log{raft.term, raft.start.index, raft.last, applied, {}};
  auto servers = raft.start.configuration;
  if (!raft.configurations.empty()) {
    servers = raft.configurations.back().second;
    log.is_changing = raft.configurations.back().first > applied;
  }
  if (!servers.empty())
    log.servers = storage::decode_configuration(servers).value();
  return log;
}

uint64_t full_node::measure_disk(uint64_t size) {
  free_bytes_ = size - std::min(size, stats_->storage.total());
  return reserve_->free_now();
}

void full_node::damage_entry(shard_id shard, raft_index index) {
  storage::write_batch batch{*database_};
  batch.put(storage::log_family(shard), storage::log_key(index), "damaged");
  throw_unless(database_->write(batch, false));
}

void full_node::compact(shard_id shard) {
  throw_unless(database_->compact(storage::log_family(shard), "", "\xff"));
}

void full_node::set_disk_full(bool is_full) {
  free_bytes_ = is_full ? limits::disk_reserve_bytes / 2 : UINT64_MAX;
  reserve_->free_now();
}

// -- time ---------------------------------------------------------------------

int64_t full_node::steady_us() {
  return microseconds_of(world_.sched.clock().current_time);
}

int64_t full_node::wall_ms() {
  return map_->clock().now_ms(own_wall_ms(), steady_us() / 1'000);
}

int64_t full_node::own_wall_ms() {
  return first_wall_ms + around_.clock_ahead_ms
         + (steady_us() - origin_us_) / 1'000;
}

std::optional<int64_t> full_node::next_timer_us() {
  const auto& timers = world_.sched.clock().schedule();
  if (timers.empty())
    return std::nullopt;
  return microseconds_of(timers.begin()->first) - origin_us_;
}

void full_node::run_at(int64_t now_us, bool fires_timers) {
  auto& time = world_.sched.clock().current_time;
  auto step
    = std::chrono::microseconds(origin_us_ + now_us) - time.time_since_epoch();
  if (fires_timers)
    world_.sched.advance_time(step);
  else
    time += step;
  world_.run();
}

void full_node::move_log_time(uint32_t shard, int64_t ms) {
  auto& clock = stats_->clocks.at(shard);
  auto steady_ms = steady_us() / 1'000;
  auto time = clock.now(wall_ms(), steady_ms);
  time.log.value += static_cast<uint64_t>(ms);
  clock.resume(time, steady_ms);
  clock.settle(wall_ms(), steady_ms, 0);
}

// -- messages -----------------------------------------------------------------

void full_node::ask(const caf::actor& whom, uint64_t ticket,
                    caf::message what) {
  whom->enqueue(caf::actor_cast<caf::strong_actor_ptr>(port_),
                caf::make_message_id(ticket), std::move(what), nullptr);
}

void full_node::answer(uint64_t ticket, caf::message what) {
  if (auto asker = askers_.extract(ticket))
    asker.mapped().first->enqueue(caf::actor_cast<caf::strong_actor_ptr>(port_),
                                  asker.mapped().second.response_id(),
                                  std::move(what), nullptr);
}

void full_node::receive(uint64_t from, const std::string& message) {
  auto kind = static_cast<peer_message>(message.at(0));
  auto body = std::string_view{message}.substr(1);
  if (kind != peer_message::raft)
    return throw_unless(link_->receive(from, kind, body));
  auto packet = storage::decode_raft_packet(body);
  throw_unless(packet);
  if (packet->message.kind == storage::raft_message_kind::timeout_now)
    asked_to_lead_in_.at(packet->shard.value) = packet->message.term;
  const auto& to = shards_.at(packet->shard.value);
  caf::anon_send(to, atom::raft_v, std::move(*packet));
}

void full_node::connected(uint64_t node, uint64_t server) {
  seen_servers_[node] = server;
  send_heartbeats();
}

void full_node::send_heartbeats() {
  for (const auto& x : shards_)
    caf::anon_send(x, atom::connected_v);
}

void full_node::tick_replicas() {
  for (const auto& shard : shards_)
    caf::anon_send(shard, atom::tick_v);
}

bool full_node::has_writes() {
  return !gate_->waiting.empty()
         || stats_->disk.needs_probe(steady_us() / 1'000);
}

void full_node::begin_write() {
  gate_->flush_jobs_max = gate_->waiting.size();
  write_began_ms_ = steady_us() / 1'000;
  stats_->disk.begin_write(*write_began_ms_);
}

void full_node::end_write() {
  stats_->disk.note_sync(*write_began_ms_, steady_us() / 1'000);
  stats_->disk.end_write();
  write_began_ms_.reset();
  caf::anon_send(slow_disk_, atom::flush_v);
}

void full_node::transfer(uint32_t shard, uint64_t server) {
  if (map_->is_own(shard_id{shard}))
    caf::anon_send(shards_[shard], atom::transfer_v, server);
}

} // namespace eventd::tests
