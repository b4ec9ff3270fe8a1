// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "actors/protocol/error.hpp"
#include "actors/protocol/inquiry.hpp"
#include "tests/fixtures/temp_dir.hpp"
#include "tests/simulation/full_node.hpp"

namespace eventd::tests {

template <class T>
using then_with = std::function<void(result<T>)>;

/// Three whole nodes in one thread and in virtual time, with a model of the
/// network between them. One seed decides everything. Nodes count from 0 here.
class full_cluster {
public:
  using answer_with = std::function<void(caf::message)>;

  /// @param moves_leads whether the nodes hand over leads by their fitness
  explicit full_cluster(uint64_t seed, bool moves_leads = true);
  ~full_cluster();

  /// Handles a node's requests to the dispatcher and to HOST.
  std::function<void(size_t node, const caf::message&, answer_with)> serve;
  std::function<void(const std::string&)> trace; ///< May be empty.
  bool tells_of_disks = true;                    ///< Older nodes do not.
  size_t snapshots = 0;        ///< How often a node has caught up by one.
  size_t aside_deliveries = 0; ///< Of messages that had left their log.

  // -- chance and time

  uint64_t roll(uint64_t end) { return dice_() % end; }
  int64_t roll_ms(int64_t least, int64_t most);
  size_t any_node() { return roll(full_nodes); }
  int64_t now_ms() const { return now_us_ / 1'000; }
  void after(int64_t delay_ms, std::function<void()> what);
  /// Ends early if a check has failed.
  void run_for(int64_t ms);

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
  void transfer(uint32_t shard, size_t to);
  /// Each write takes at least this long, also one that is under way.
  void set_disk_delay(size_t i, int64_t ms);
  static constexpr int64_t for_ever_ms = INT32_MAX;
  /// Returns the term in which the node leads the shard, or 0.
  uint64_t lead_term(size_t i, uint32_t shard) const {
    return nodes_[i] ? nodes_[i]->lead_term(shard).value : 0;
  }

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
  /// A connection delivers in order, until it breaks.
  struct connection {
    bool is_cut = false;
    bool is_up = false;     ///< As both ends believe.
    bool is_broken = false; ///< They have not noticed yet.
    uint64_t number = 0;
    std::array<int64_t, 2> last_arrival_us{};
  };
  struct question {
    size_t node = 0;
    then_with<caf::message> then;
  };
  class outlet;

  connection& between(size_t i, size_t j);
  void break_connection(size_t i, size_t j);
  void look_at_connections();
  bool send(size_t from, size_t to, std::shared_ptr<const std::string> x);
  void at(int64_t at_us, std::function<void()> what);
  void settle();
  void end_write(size_t i, int64_t began_ms);
  void ask(size_t i, const std::function<caf::actor(full_node&)>& whom,
           caf::message what, int64_t patience_ms,
           then_with<caf::message> then);
  void ask_channel(size_t i, const std::string& name, caf::message what,
                   then_with<caf::message> then);
  void end_question(uint64_t ticket, result<caf::message> answer);

  std::mt19937_64 dice_;
  bool moves_leads_;
  temp_dir disks_ = temp_dir::in_memory();
  int64_t now_us_ = 0;
  std::multimap<int64_t, std::function<void()>> agenda_;
  std::array<connection, full_nodes * full_nodes> connections_;
  std::vector<std::unique_ptr<outlet>> outlets_;
  std::array<bool, full_nodes> is_writing_{};
  std::array<int64_t, full_nodes> disk_delays_ms_{};
  std::map<uint64_t, question> questions_;
  uint64_t tickets_ = 0;
  std::string broken_;
  uint64_t digest_ = 0;
  std::array<std::unique_ptr<full_node>, full_nodes> nodes_;
  /// The requests and answers of this step. They can hold handles of actors, so
  /// the list is emptied before any node crashes.
  std::vector<std::function<void()>> arrived_;
};

} // namespace eventd::tests
