// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "actors/channel/event_selector.hpp"
#include "runtime/gateway/bus/discovered_types.hpp"
#include "runtime/gateway/bus/event_search.hpp"
#include "storage/log/log_clock.hpp"

/// Erases the selected events of one log, and all that eventd keeps of them.
namespace eventd::runtime {

/// A Subscription, Trigger or Replay of a log that has erased events.
struct erased_follower {
  actors::object_ptr object;
  result<actors::inquiry_answer> answer = actors::inquiry_answer{};
};

/// One Channel, Broker or Queue, and what an erase has done there.
struct erased_log {
  actors::object_ptr object;
  std::string key;
  std::string engine = {}; ///< Set if an engine has its events, or copies.
  bool has_moved = false;  ///< Its older events are in a sealed log.
  /// Set if it is protected. Its events are then only counted.
  std::optional<failure> refusal = {};

  actors::erase_tally tally = {};
  uint64_t delayed_events = 0;
  uint64_t forgotten_keys = 0;
  bool must_tell_followers = false; ///< After this pass.
  std::vector<erased_follower> followers = {};
  std::vector<std::string> deleted_replays = {};
  std::optional<failure> problem = {}; ///< The first one.

  std::optional<incarnation> epoch = {}; ///< Of the offsets so far.
  log_offset searched_end = {};
  shard_id shard = {};
  raft_index version = {}; ///< The entry that other nodes must apply.

  bool has_own_log() const {
    return engine.empty() || engine == "pubsub" || has_moved;
  }
  uint64_t all_events() const { return tally.events + delayed_events; }
};

/// One pass through one log. It goes on after a problem as far as it can.
class log_erase {
public:
  /// All arguments must outlive it.
  log_erase(const event_search& search, actors::event_selector& selector,
            const actors::erase_selection& selection, discovered_types& types,
            erased_log& log)
    : search_(search), bus_(search.on), selector_(selector),
      selection_(selection), types_(types), log_(log),
      only_counts_(selection.is_dry_run || log.refusal) {}

  /// A later pass reads only the events that have come since the last one.
  task<> run(bool is_first_pass);

private:
  void note(const result<void>& outcome);
  task<result<void>> erase_delayed();
  task<result<void>> erase_stored();
  task<result<void>> erase_spilled();
  task<result<void>> erase_range(storage::offset_range range);
  task<result<void>> erase_in_queue();
  void keep_keys(const event_view& event, uint64_t offset,
                 storage::channel_time stored);
  task<result<void>> commit();

  const event_search& search_;
  bus& bus_;
  actors::event_selector& selector_;
  const actors::erase_selection& selection_;
  discovered_types& types_;
  erased_log& log_;
  const bool only_counts_;
  std::optional<found_log> found_; ///< None if eventd has no log for it.
  actors::erase_request request_;  ///< Collects the next commit.
  size_t key_bytes_ = 0;
  bool has_erased_ = false; ///< In this pass.
};

} // namespace eventd::runtime
