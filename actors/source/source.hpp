// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <caf/typed_response_promise.hpp>

#include "actors/base/clock/actor_time.hpp"
#include "actors/base/host/host_actor.hpp"
#include "actors/base/protocol/delivery_router.hpp"
#include "actors/base/protocol/interfaces.hpp"
#include "actors/base/protocol/sources.hpp"
#include "actors/cluster/member_versions.hpp"
#include "actors/cluster/shard_map.hpp"
#include "actors/source/plan.hpp"
#include "actors/source/source_position.hpp"

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::hook_answer)

namespace eventd::limits {

/// The most batches of webhooks that wait for the sink of a source. Further
/// webhooks fail with `ec::overloaded`.
inline constexpr size_t hooks_waiting_max = 64;

/// The most webhooks in one append to a channel. For any other sink, each
/// webhook is a batch of its own.
inline constexpr size_t hooks_in_batch_max = 64;

/// The largest position of a source. It must fit into one message between
/// nodes. Beyond it, the source waits, and says why in its status.
inline constexpr size_t position_bytes_max = size_t{32} << 20;

/// The most requests to resend or forget events that wait for one source.
/// Further ones fail with `ec::overloaded`.
inline constexpr size_t source_changes_max = 16;

/// How long a source that is told to stop waits for its sink and its position.
inline constexpr int64_t source_stop_ms = 2'000;

} // namespace eventd::limits

namespace eventd::actors {

/// SOURCE runs the readers of a plan, and sends their events to its sink.
using source_actor = caf::typed_actor<
  // Handles a webhook, and answers when its events are stored.
  // Fails: overloaded, not_ready (the source is starting or stopping).
  caf::replies_to<atom::hook, hook_request>::with<hook_answer>,
  // Lists, resends, gives up or forgets events. It answers a change once that
  // is durable. Fails: overloaded, not_ready, conflict, invalid_request.
  caf::replies_to<atom::inquire, inquiry_request>::with<inquiry_answer>,
  // Waits for the events that are on their way to the sink, stores its position
  // and quits, all within `limits::source_stop_ms`. An exit message ends it at
  // once.
  caf::reacts_to<atom::stop>,
  // Sends the webhooks that have come so far. Only SOURCE itself sends this.
  caf::reacts_to<atom::flush>,
  // The wall clock was set.
  caf::reacts_to<atom::tick>>;

/// Which source to run, and where its events go.
struct source_order {
  std::string uid;
  std::string namespace_name;
  std::string name;
  std::string kind; ///< "PingSource"
  std::shared_ptr<const source_plan> plan;
  std::string channel;  ///< The sink's name, if it is a log of eventd's own.
  std::string sink_uri; ///< Absolute. Used if the sink is not a log.
  /// The trusted certificates for that server, as in `delivery_request`.
  std::shared_ptr<const std::string> ca;
  std::vector<std::pair<std::string, std::string>> overrides;
  uint64_t generation = 0; ///< `metadata.generation`
  /// The sink's name, if it is a log in an engine. Other clients can read and
  /// write such a log, so it cannot hold the position.
  std::string engine_log = {};
  delivery_fields delivery = {};
  std::string dead_letter_uri = {}; ///< Empty if there is no such sink.
  bool senders_retry = false;       ///< See `resource_kind::retry_window_ms`.
  /// It takes its position at its origin, so that it misses nothing, but sends
  /// no event. The next SOURCE of the object continues there.
  bool awaits_subscriptions = false;
  /// Why `engine_log` may store such a retry again. Empty if it does not.
  std::string dedup_warning = {};
  bool keeps_failed = true; ///< Otherwise it drops what its sink refuses.
};

struct source_wiring {
  directory_actor directory;
  replica_actor home; ///< The shard of its name, which stores the position.
  delivery_router router;
  host_actor host;
  source_watcher_actor watcher;                 ///< May be empty in tests.
  std::function<int64_t()> wall_ms;             ///< ms since 1970.
  std::function<void(const std::string&)> warn; ///< Writes a line to the log.
  /// The leader of each shard. If a former sink does not run, its shard has the
  /// position.
  std::vector<replica_actor> shards = {};
  member_versions members = {};
  std::shared_ptr<const shard_map> map = {}; ///< May be null in tests.
};

/// CAF passes no arguments to an actor's state, but `source_state` needs some.
struct source_holder {
  static constexpr const char* name = "eventd.source";
  source_holder() = default;
  std::shared_ptr<class source_state> held;
};

/// Thread: scheduler. Blocking: never.
source_actor::behavior_type
source(source_actor::stateful_pointer<source_holder> self, source_wiring wiring,
       source_order order);

} // namespace eventd::actors
