// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "actors/base/errors/error.hpp"
#include "actors/base/protocol/conditions.hpp"
#include "actors/base/protocol/erase.hpp"
#include "actors/base/protocol/inquiry.hpp"
#include "tests/fixtures/temp_dir.hpp"
#include "tests/simulation/full_node.hpp"

namespace eventd::tests {

template <class T>
using then_with = std::function<void(result<T>)>;

/// Whole nodes in one thread and in virtual time, with a model of the
/// network between them. One seed decides everything. Nodes count from 0 here.
class full_cluster {
public:
  using answer_with = std::function<void(caf::message)>;

  /// @param moves_leads whether the nodes hand over leads by their fitness
  /// @param spares further nodes, which are down and not members at first
  explicit full_cluster(uint64_t seed, bool moves_leads = true,
                        size_t founders = full_nodes, size_t spares = 0);
  ~full_cluster();

  /// Handles a node's requests to the dispatcher and to HOST.
  std::function<void(size_t node, const caf::message&, answer_with)> serve;
  std::function<void(const std::string&)> trace; ///< May be empty.
  bool tells_of_disks = true;                    ///< Older nodes do not.
  bool may_diverge = false; ///< Otherwise a contradicted node fails the run.
  /// The `index_tuning` of nodes that start from now on.
  size_t recent_events = storage::index_tuning{}.recent_events;
  bool starts_menders = false;   ///< The same for their MENDER.
  size_t snapshots = 0;          ///< How often a node has caught up by one.
  size_t spilled_deliveries = 0; ///< Of messages that had left their log.

  /// Calls `then` soon after each line of a replica's log with these words.
  void on_note(std::string words,
               std::function<void(size_t node, uint32_t shard)> then);
  size_t size() const { return nodes_.size(); }

  // -- chance and time

  uint64_t roll(uint64_t end) { return dice_() % end; }
  int64_t roll_ms(int64_t least, int64_t most);
  size_t any_node() { return roll(size()); }
  int64_t now_ms() const { return now_us_ / 1'000; }
  void after(int64_t delay_ms, std::function<void()> what);
  /// Ends early if a check has failed.
  void run_for(int64_t ms);
  /// Moves all clocks by about this much in one step, as if all machines had
  /// been suspended. Heartbeats arrive before any timer fires, so leaders stay.
  /// Each timer that is due then fires once, those of the replicas first. Even
  /// weeks cost next to nothing.
  /// @param before_timers is called when only the replicas have had their turn
  void leap(int64_t ms, const std::function<void()>& before_timers);

  // -- the verdict

  void tell(const std::string& line);
  void fail(const std::string& why);
  /// Returns the first check that failed, or an empty string.
  const std::string& broken() const { return broken_; }
  /// Differs between two runs if anything happened at another time.
  uint64_t digest() const { return digest_; }

  // -- faults

  bool is_alive(size_t i) const { return nodes_[i] != nullptr; }
  const actors::shard_map& map_of(size_t i) const { return nodes_[i]->map(); }
  /// Returns null while the node is down.
  actors::queue_hub* queues_of(size_t i) const {
    return nodes_[i] ? &nodes_[i]->hub() : nullptr;
  }
  full_node& node(size_t i) { return *nodes_[i]; }
  void start(size_t i);
  void crash(size_t i);
  /// Cuts or repairs the link between two nodes.
  void set_cut(size_t i, size_t j, bool is_cut);
  /// The same for the connection on which one node sends to the other.
  void set_one_way_cut(size_t from, size_t to, bool is_cut);
  /// Lets only small packets pass in this direction, as a wrong MTU does.
  void set_narrow(size_t from, size_t to, bool is_narrow) {
    between(from, to).is_narrow = is_narrow;
  }
  /// Limits each connection. With 0, the size of a message costs no time.
  void set_bandwidth(int64_t bytes_per_ms) { bytes_per_ms_ = bytes_per_ms; }
  int64_t bytes_per_ms() const { return bytes_per_ms_; }
  /// Acts as SIGSTOP and SIGCONT do: the node's clocks keep running.
  void set_paused(size_t i, bool is_paused);
  /// The error may be negative, and survives a crash.
  void set_clock_ahead(size_t i, int64_t ms);
  int64_t clock_ahead_ms(size_t i) const { return machines_[i].clock_ahead_ms; }
  /// Takes effect at the node's next start.
  void set_election_timeout(size_t i, unsigned ms);
  /// Copies the node's directory, also while it runs.
  void snapshot_disk(size_t i);
  /// Crashes the node, and replaces its directory with that copy.
  void roll_back_disk(size_t i);
  /// Crashes the node, and gives it an empty directory with a new server id.
  void wipe_disk(size_t i);
  void transfer(uint32_t shard, size_t to);
  /// Each write takes at least this long, also one that is under way.
  void set_disk_delay(size_t i, int64_t ms);
  static constexpr int64_t for_ever_ms = INT32_MAX;
  /// Returns the term in which the node leads the shard, or 0.
  uint64_t lead_term(size_t i, uint32_t shard) const {
    return nodes_[i] ? nodes_[i]->lead_term(shard).value : 0;
  }

  /// Returns the node that serves the shard in the highest term.
  std::optional<size_t> leader_of(uint32_t shard) const;
  uint64_t server_of(size_t i) const { return machines_[i].server; }
  /// Returns when the newest Raft packet was sent that this run of `to` has
  /// got.
  int64_t heard_ms(size_t from, size_t to) {
    return between(from, to).heard_ms;
  }
  /// Whether `to` would get and store a message of `from` without delay.
  bool is_prompt(size_t from, size_t to);

  // -- requests. Each is answered once: with `ec::timeout` if nothing comes.

  void change(size_t i, actors::object_request what,
              then_with<actors::object_response> then);
  void change_members(size_t i, actors::member_change what,
                      then_with<actors::cluster_view> then);
  void find(size_t i, actors::object_query what,
            then_with<actors::object_list> then);
  void watch(size_t i, actors::object_query what, uint64_t after,
             then_with<actors::object_changes> then);
  void ask_group(size_t i, actors::group_request what,
                 then_with<actors::group_answer> then);
  void ask_queue(size_t i, actors::queue_request what,
                 then_with<actors::queue_answer> then);
  void inquire(size_t i, const std::string& subscription,
               const actors::inquiry_request& what,
               then_with<actors::inquiry_answer> then);
  void append(size_t i, const std::string& channel, event_batch events,
              then_with<actors::append_result> then);
  void append_if(size_t i, const std::string& channel, event_batch events,
                 actors::append_conditions conditions,
                 then_with<std::vector<actors::append_result>> then);
  void erase(size_t i, const std::string& channel, actors::erase_request what,
             then_with<actors::erase_answer> then);
  void schedule(size_t i, const std::string& channel, event_batch events,
                actors::schedule_request what,
                then_with<actors::schedule_answer> then);
  void read(size_t i, const std::string& channel, log_offset from,
            then_with<actors::read_result> then);
  void read_copy(size_t i, actors::stored_read_request what,
                 then_with<actors::read_result> then);
  void status(size_t i, const std::string& channel,
              then_with<actors::channel_status> then);

private:
  enum class stream : uint8_t { data, control };
  /// Leads from one node to another. Each of its streams delivers in order,
  /// until it breaks.
  struct connection {
    bool is_cut = false;
    bool is_up = false;     ///< As both ends believe.
    bool is_broken = false; ///< They have not noticed yet.
    bool is_narrow = false;
    bool is_hanging = false; ///< Its data stream waits for a large packet.
    int64_t stalled_until_ms = 0;
    uint64_t number = 0;
    std::array<int64_t, 2> last_arrival_us{}; ///< By stream.
    int64_t busy_until_us = 0; ///< With the bytes of the data stream.
    int64_t heard_ms = 0;
  };
  /// The part of a node that is outside its process.
  struct machine {
    uint64_t server = 0;
    unsigned election_ms = 400;
    int64_t clock_ahead_ms = 0;
    int64_t disk_delay_ms = 0;
    bool is_writing = false;
    std::optional<int64_t> paused_at_ms;
    std::vector<std::function<void()>> input; ///< Waits for the pause to end.
  };
  struct listener {
    std::string words;
    std::function<void(size_t, uint32_t)> then;
  };
  struct question {
    size_t node = 0;
    then_with<caf::message> then;
  };
  class outlet;

  std::string directory_of(size_t i) const;
  bool is_running(size_t i) const {
    return nodes_[i] && !machines_[i].paused_at_ms;
  }
  void when_running(size_t i, std::function<void()> what);
  void take_note(size_t i, const std::string& line);
  connection& between(size_t from, size_t to);
  void break_connection(size_t from, size_t to);
  void hang(size_t from, size_t to);
  void announce_stall(size_t from, size_t to);
  void disconnect(size_t i);
  void look_at_connections();
  void look_at_connection(size_t from, size_t to);
  bool send(size_t from, size_t to, stream on,
            std::shared_ptr<const std::string> message);
  void at(int64_t at_us, std::function<void()> what);
  void settle();
  void run_until_idle();
  void end_write(size_t i, int64_t began_ms);
  void ask(size_t i, const std::function<caf::actor(full_node&)>& whom,
           caf::message what, int64_t patience_ms,
           then_with<caf::message> then);
  void ask_channel(size_t i, const std::string& name, caf::message what,
                   then_with<caf::message> then);
  void end_question(uint64_t ticket, result<caf::message> answer);

  std::mt19937_64 dice_;
  bool moves_leads_;
  size_t founders_;
  int64_t bytes_per_ms_ = 0;
  uint32_t wipes_ = 0;
  temp_dir disks_ = temp_dir::in_memory();
  int64_t now_us_ = 0;
  bool fires_timers_ = true;
  size_t messages_under_way_ = 0;
  std::multimap<int64_t, std::function<void()>> agenda_;
  std::vector<connection> connections_;
  std::vector<std::unique_ptr<outlet>> outlets_;
  std::vector<machine> machines_;
  std::vector<listener> listeners_;
  std::map<uint64_t, question> questions_;
  uint64_t tickets_ = 0;
  std::string broken_;
  uint64_t digest_ = 0;
  std::vector<std::unique_ptr<full_node>> nodes_;
  /// The requests and answers of this step. They can hold handles of actors, so
  /// the list is emptied before any node crashes.
  std::vector<std::function<void()>> arrived_;
};

} // namespace eventd::tests
