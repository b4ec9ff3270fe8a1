// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/base/protocol/delivery_router.hpp"
#include "actors/base/protocol/groups.hpp"
#include "actors/base/protocol/workload_interfaces.hpp"
#include "actors/base/stats/stats.hpp"
#include "actors/channel_sender/channel_sender.hpp"
#include "actors/cluster/forwarder.hpp"
#include "actors/cluster/link/link.hpp"
#include "actors/cluster/membership.hpp"
#include "actors/extensions/queue/hub.hpp"
#include "storage/index/node_index.hpp"
#include "storage/log/tail_cache.hpp"
#include "storage/rocks/database.hpp"
#include "storage/rocks/disk_reserve.hpp"
#include "tests/fixtures/actor_fixture.hpp"
#include "tests/fixtures/write_gate.hpp"

namespace eventd::tests {

inline constexpr size_t full_nodes = 3; ///< Unless a test asks for more.
inline constexpr uint32_t full_shards = 3;
/// A correct wall clock shows this at the cluster's time 0.
inline constexpr int64_t first_wall_ms = 1'700'000'000'000;

/// The log of one shard, as a node has it on its disk.
struct stored_log {
  raft_term term;
  raft_index start;
  raft_index last;
  raft_index applied;
  std::vector<storage::raft_server> servers;
  bool is_changing = false; ///< The entry with these servers is not applied.
};

/// One run of a node, from its start to its crash: the actors of a real node on
/// a real RocksDB. It has a scheduler and a clock of its own, so nothing that
/// it began can outlive it.
class full_node {
public:
  /// Receives everything that the node sends out.
  struct surroundings {
    actors::peer_outlet* peers = nullptr;
    /// A message to the dispatcher or to HOST. `answer` takes the ticket.
    std::function<void(uint64_t ticket, const caf::message&)> request;
    /// The answer to `ask`.
    std::function<void(uint64_t ticket, const caf::message&)> response;
    std::function<void(const std::string&)> note;
    std::function<void(const std::string&)> fatal;
    /// A leader contradicts its committed entries.
    std::function<void(const std::string&)> diverged;
    std::function<bool(uint64_t node)> has_stalled; ///< As in `node_view`.
    bool moves_leads = false; ///< Whether it runs MEMBERSHIP.
    size_t nodes = 0;         ///< It dials them all, members or not.
    size_t founders = 0;      ///< With 0, an empty node waits to be added.
    uint64_t server = 0;      ///< The Raft server id of its directory.
    unsigned election_ms = 0;
    int64_t clock_ahead_ms = 0;
    size_t recent_events = 0; ///< See `index_tuning`.
    bool has_mender = false;
  };

  /// @param seed is different for each run
  /// @throws std::runtime_error if the directory cannot be opened
  full_node(uint64_t id, const std::string& directory, int64_t now_us,
            uint32_t seed, surroundings around);
  /// Ends the node as SIGKILL does: nothing more is written or sent.
  ~full_node();

  /// Returns when its next timer fires, in the time of the cluster.
  std::optional<int64_t> next_timer_us();
  /// Sets its clock, and handles all that can be handled then.
  void run_at(int64_t now_us, bool fires_timers = true);
  /// Its leaders send their heartbeats now.
  void send_heartbeats();
  /// Its replicas do what is due, ahead of their timers.
  void tick_replicas();

  void ask(const caf::actor& whom, uint64_t ticket, caf::message what);
  void answer(uint64_t ticket, caf::message what);

  void receive(uint64_t from, const std::string& message);
  void connected(uint64_t node, uint64_t server);
  void disconnected(uint64_t node) { link_->lost(node); }

  /// An idle node probes its disk, which counts as a write here.
  bool has_writes();
  void begin_write();
  void end_write();
  int64_t disk_delay_ms() { return stats_->disk.delay_ms(steady_us() / 1'000); }
  bool is_writing() const { return write_began_ms_.has_value(); }

  void set_disk_full(bool is_full);
  /// Measures a disk of this size that holds only the readable events.
  /// @returns its free bytes
  uint64_t measure_disk(uint64_t size);
  void set_clock_ahead(int64_t ms) { around_.clock_ahead_ms = ms; }
  /// Moves only the log time of a shard that it leads. @pre it knows the time
  void move_log_time(uint32_t shard, int64_t ms);
  /// Overwrites an entry of a shard's log.
  void damage_entry(shard_id shard, raft_index index);
  /// Rewrites all files of a shard's log, as a reclaim may.
  void compact(shard_id shard);
  /// Only marks the copy. The tests of MENDER damage real files.
  void set_damaged(uint32_t shard, bool is_damaged) {
    map_->set_damaged(shard_id{shard}, is_damaged);
  }

  const storage::database& stored() const { return *database_; }
  const actors::shard_map& map() const { return *map_; }
  /// Returns the term in which it leads the shard, or 0.
  raft_term lead_term(uint32_t shard) const {
    return map_->lead_term(shard_id{shard});
  }

  stored_log log_of(uint32_t shard) const;
  /// Whether it would answer a read at this time without asking the others.
  bool has_lease(uint32_t shard, int64_t now_us) const {
    return map_->lease_end_us(shard_id{shard}, lead_term(shard))
           > origin_us_ + now_us;
  }
  /// Whether the previous leader has asked it to take over.
  bool is_successor(uint32_t shard) const {
    return lead_term(shard) == asked_to_lead_in_.at(shard) + 1;
  }

  /// Asks the replica to hand its shard to another node, if it leads.
  void transfer(uint32_t shard, uint64_t server);

  caf::actor controller() const { return untyped(controller_); }
  caf::actor directory() const { return untyped(directory_); }
  const std::string& index_folder() const { return index_folder_; }
  caf::actor disk_reader() const { return untyped(reader_); }
  caf::actor membership() const { return untyped(membership_); }
  caf::actor groups() const { return untyped(group_forwarder_); }
  caf::actor queues() const { return untyped(hub_->forwarder); }
  actors::queue_hub& hub() const { return *hub_; }

private:
  template <class Handle>
  static caf::actor untyped(const Handle& x) {
    return caf::actor_cast<caf::actor>(x);
  }

  void open(const std::string& directory);
  void spawn_port();
  void open_index(const std::string& directory);
  void spawn_mender();
  void spawn_shards();
  void spawn_services();
  void spawn_controller();
  void spawn_membership();
  std::vector<actors::node_view> nodes();
  void warn(const std::string& line);
  int64_t steady_us();
  int64_t own_wall_ms();
  /// The cluster's time, as far as the node knows it.
  int64_t wall_ms();

  const uint64_t id_;
  const uint32_t seed_;
  surroundings around_;
  bool is_dead_ = false;
  uint64_t tickets_ = 0;
  uint64_t uids_ = 0;
  std::map<uint64_t, uint64_t> seen_servers_; ///< By node.
  std::vector<storage::raft_server> known_servers_;
  std::array<raft_term, full_shards> asked_to_lead_in_{};
  uint64_t free_bytes_ = UINT64_MAX;
  std::shared_ptr<storage::disk_reserve> reserve_;
  std::optional<int64_t> write_began_ms_;
  std::unique_ptr<actors::peer_outlet> outlet_;
  std::unique_ptr<storage::database> database_;
  actor_fixture world_;
  int64_t origin_us_ = 0; ///< Its clock at the cluster's time 0.

  std::shared_ptr<write_gate> gate_ = std::make_shared<write_gate>();
  std::shared_ptr<storage::tail_cache> tail_;
  std::shared_ptr<actors::node_stats> stats_;
  std::shared_ptr<actors::shard_map> map_;
  actors::forwarder_wiring forwarding_;
  actors::link_holder link_;
  caf::actor port_; ///< Plays the gateway and HOST.
  std::map<uint64_t, std::pair<caf::strong_actor_ptr, caf::message_id>> askers_;
  actors::log_writer_actor writer_;
  actors::log_writer_actor slow_disk_;
  actors::reclaimer_actor reclaimer_;
  actors::mender_actor mender_;
  std::string index_folder_;
  storage::index_ptr index_;
  actors::indexer_actor indexer_;
  actors::reader_actor reader_;
  std::vector<actors::shard_actor> shards_;
  actors::channel_sender_actor channel_sender_;
  actors::group_forwarder_actor group_forwarder_;
  std::shared_ptr<actors::queue_hub> hub_;
  std::shared_ptr<actors::served_hosts> hosts_
    = std::make_shared<actors::served_hosts>();
  actors::delivery_router router_;
  actors::directory_actor directory_;
  actors::supervisor_self_actor supervisor_;
  actors::controller_actor controller_;
  actors::membership_actor membership_;
};

} // namespace eventd::tests
