// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <deque>
#include <set>

#include "tests/simulation/months_model.hpp"
#include "tests/simulation/workload.hpp"

namespace eventd::tests {

/// Uses channels one request at a time, and compares each answer with a
/// `channel_model`. Its calls run the cluster until they are done, or until a
/// check has failed. All time must pass through it, because it counts uptime.
class months_user final : public workload {
public:
  /// How long it waits for a removal that is due.
  static constexpr int64_t removal_timeout_ms = 8'000;

  /// Counts the situations that a run has tested.
  struct tally {
    size_t removals = 0;
    size_t dropped_repeats = 0;
    size_t dropped_beyond_retention = 0;
    size_t stored_repeats = 0;
    size_t lookups = 0;
    size_t holds = 0;
    size_t leaps = 0;
    size_t leaps_as_downtime = 0;
  };

  using workload::workload;

  std::deque<channel_model> channels;
  tally counts;
  std::optional<size_t> shunned; ///< Has broken links, and gets no requests.

  /// Creates the `channels`.
  void begin() override;
  std::string debt() const override { return {}; }

  // -- time

  int64_t uptime_ms() const { return cluster_.now_ms() - down_ms_; }
  bool is_served() const;
  void pass(int64_t ms);
  /// Fails the run if it takes longer than the timeout.
  void await(const std::string& what, const std::function<bool()>& is_done,
             int64_t step_ms = 10, int64_t timeout_ms = 30'000);
  /// Lets any amount of quiet time pass.
  void leap(int64_t ms);
  /// Lets all that is stored now stay longer by this much.
  void excuse(int64_t ms) { down_ms_ += ms; }
  /// All the time that this takes counts as downtime.
  void as_downtime(const std::function<void()>& what);

  // -- requests

  /// Repeats a request at any node until it succeeds.
  template <class T>
  T insist(const std::string& what,
           const std::function<void(size_t node, then_with<T>)>& ask);
  actors::channel_status status_of(const channel_model& channel);
  std::vector<std::string> new_ids(size_t count);
  /// Publishes events behind the back of the model.
  void send(const channel_model& channel, const std::vector<std::string>& ids,
            size_t data_bytes = 0);
  /// Publishes new ids, or repeats a single one.
  void publish(channel_model& channel, const std::vector<std::string>& ids,
               size_t data_bytes = 0);
  /// Checks where the channel begins and ends, and what it says of its window.
  actors::channel_status inspect(const channel_model& channel);
  /// Compares a scan of the node's copy, and a lookup of the id at this offset,
  /// with the model.
  void look_up(const channel_model& channel, size_t node, uint64_t offset);

private:
  struct leadership {
    uint64_t term = 0; ///< 0: the shard has no leader.
    raft_index applied;
  };

  leadership leadership_of(uint32_t shard) const;
  void check_repeat(const channel_model& channel, const std::string& id,
                    bool is_stored, int64_t sent_uptime_ms);
  void check_status(const channel_model& channel,
                    const actors::channel_status& status);
  void check_page(const channel_model& channel, const actors::read_result& page,
                  uint64_t from, const std::optional<std::string>& wanted_id);
  void fail(const channel_model& channel, const std::string& why);

  int64_t down_ms_ = 0;
  uint64_t ids_ = 0;
  std::set<uint32_t> shards_;              ///< Those with channels.
  std::map<std::string, uint64_t> starts_; ///< As last seen, by channel.
};

template <class T>
T months_user::insist(const std::string& what,
                      const std::function<void(size_t, then_with<T>)>& ask) {
  auto answer = std::make_shared<std::optional<T>>();
  auto next_ms = std::make_shared<int64_t>(0);
  await(
    what,
    [&] {
      auto node = cluster_.any_node();
      if (*answer || cluster_.now_ms() < *next_ms || !cluster_.is_alive(node)
          || node == shunned)
        return answer->has_value();
      *next_ms = INT64_MAX;
      ask(node, [this, answer, next_ms](const result<T>& outcome) {
        *next_ms = cluster_.now_ms() + 40;
        if (outcome)
          *answer = *outcome;
      });
      return false;
    },
    4);
  return answer->value_or(T{});
}

} // namespace eventd::tests
