// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/base/protocol/conditions.hpp"
#include "actors/base/protocol/erase.hpp"
#include "actors/base/protocol/interfaces.hpp"
#include "actors/base/stats/stats.hpp"
#include "actors/channel/cursor_needs.hpp"
#include "actors/channel/source_claims.hpp"
#include "actors/cluster/member_versions.hpp"
#include "actors/cluster/shard_map.hpp"
#include "storage/index/node_index.hpp"
#include "storage/log/tail_cache.hpp"
#include "storage/rocks/disk_reserve.hpp"

namespace eventd::actors {

/// All the messages that a CHANNEL accepts.
using channel_whole_actor = channel_self_actor::extend_with<
  source_sink_actor, schedule_actor, conditional_actor, erasing_actor>::
  extend<
    // From its QUEUE or EXCHANGE: retention may remove the events below this.
    caf::reacts_to<atom::retain, log_offset>,
    // From its QUEUE: the mean size of an event if the QUEUE should spill old
    // open messages, or else 0.
    caf::replies_to<atom::retain>::with<uint64_t>,
    // An append of messages that come from a queue or an exchange.
    caf::replies_to<atom::pass_on, event_batch>::with<append_result>,
    // An append of events that a Subscription in this namespace delivers.
    caf::replies_to<atom::deliver, std::string,
                    event_batch>::with<append_result>,
    // From an EXCHANGE that keeps no copies: an append only if the channel has
    // a Subscription. With true, the messages are passed on, and not new.
    caf::replies_to<atom::copy, bool, event_batch>::with<append_result>,
    // From its SCHEDULE: for each event, whether the dedup window has it.
    caf::replies_to<atom::dedup, event_batch>::with<std::vector<append_result>>,
    // From a PARTITIONER: the same, once the log is sealed. The answer is empty
    // if the window has passed the seal.
    caf::replies_to<atom::moved, event_batch>::with<std::vector<append_result>>,
    // From its SCHEDULE: an append of due events, which were counted when they
    // were scheduled. The command goes into the same entry.
    caf::replies_to<atom::append_due, event_batch,
                    shared_bytes>::with<append_result>>;

struct channel_wiring {
  shard_actor shard; ///< Of the channel.
  reader_actor reader;
  supervisor_actor supervisor; ///< Gets status reports; may be empty in tests.
  std::shared_ptr<storage::tail_cache> tail;
  std::shared_ptr<node_stats> stats;
  std::function<int64_t()> wall_ms;
  std::shared_ptr<storage::disk_reserve> reserve; ///< Null: never low.
  std::shared_ptr<const shard_map> map;           ///< Null: alone.
  /// Starts the SCHEDULE for this CHANNEL. Null if it cannot have one.
  schedule_actor (*spawn_schedule)(const caf::actor& log, const channel_info&,
                                   const channel_wiring&) = nullptr;
  /// Returns what the owner of a stored cursor still needs.
  cursor_needs (*needs_of)(std::string_view cursor, incarnation) = nullptr;
  storage::index_ptr index = nullptr; ///< The READER's index; may be null.
  member_versions members = {};
  /// As `subscription_wiring::compute`.
  std::function<bool(size_t, size_t, std::function<void()>)> compute = nullptr;
  /// All READERs, which share the lookups. Empty: `reader` does them all.
  std::vector<reader_actor> lookup_readers = {};
};

/// CAF constructs an actor's state without arguments, but the parts need some.
struct channel_holder {
  static constexpr const char* name = "eventd.channel";
  channel_holder() = default;
  std::shared_ptr<class channel_state> held;
};

/// Never blocks. When it dies the SUPERVISOR starts it again.
channel_whole_actor::behavior_type
channel(channel_whole_actor::stateful_pointer<channel_holder> self,
        channel_info info, channel_settings settings, channel_wiring wiring);

} // namespace eventd::actors
