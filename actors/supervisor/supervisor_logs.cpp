// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Which actors SUPERVISOR starts for a log.

#include "actors/channel/channel.hpp"
#include "actors/engine/bridge.hpp"
#include "actors/engine/partition_log.hpp"
#include "actors/later/schedule.hpp"
#include "actors/protocol/partition.hpp"
#include "actors/supervisor/supervisor.hpp"

namespace eventd::actors {

namespace {

/// Counts the flawed messages of a topic, and logs a cause once a minute.
auto flaw_reporter(const supervisor_wiring& wiring, const channel_settings& x) {
  return [stats = wiring.stats, warn = wiring.warn, now_ms = wiring.wall_ms,
          topic = x.topic, due_ms = int64_t{0}](
           uint64_t count, const std::string& cause) mutable {
    stats->flawed_messages += count;
    if (!warn || !topic || now_ms() < due_ms)
      return;
    due_ms = now_ms() + 60'000;
    warn("topic " + topic->name + ": " + cause);
  };
}

/// If a SCHEDULE or BRIDGE crashes, its log ends too, and both start again.
template <class Helper, class Log>
void tie_to_log(const Helper& helper, const char* role, const Log& log) {
  caf::actor_cast<caf::abstract_actor*>(helper)->attach_functor(
    [role, address = log.address()](const caf::error& why) {
      if (auto actor = caf::actor_cast<caf::actor>(address);
          actor && is_crash(why))
        caf::anon_send(
          actor,
          caf::exit_msg{{},
                        to_caf(failure{ec::actor_died,
                                       std::string{"its "} + role
                                         + " died: " + from_caf(why).detail})});
    });
}

schedule_actor spawn_schedule_beside(const caf::actor& log,
                                     const channel_info& info,
                                     const channel_wiring& x) {
  auto schedule = spawn_schedule(
    log->home_system(), {info,
                         log,
                         x.shard,
                         x.reader,
                         {},
                         caf::actor_cast<supervisor_node_actor>(x.supervisor),
                         x.stats,
                         x.wall_ms,
                         x.reserve,
                         x.map});
  tie_to_log(schedule, "schedule", log);
  return schedule;
}

} // namespace

caf::actor supervisor_state::spawn_log(const channel_child& x) {
  if (x.info.id != whole_id(x.info.id))
    return self_->spawn<partition_log>(
      x.info, x.settings,
      partition_wiring{wiring_.engines, wiring_.shards.at(x.info.shard.value),
                       supervisor_self_actor{self_}, page_bytes_,
                       wiring_.wall_ms, flaw_reporter(wiring_, x.settings)});
  channel_wiring wiring;
  wiring.shard = wiring_.shards.at(x.info.shard.value);
  wiring.reader = wiring_.readers.at(next_reader_++ % wiring_.readers.size());
  wiring.supervisor = supervisor_self_actor{self_};
  wiring.tail = wiring_.tail;
  wiring.stats = wiring_.stats;
  wiring.wall_ms = wiring_.wall_ms;
  wiring.reserve = wiring_.reserve;
  wiring.map = wiring_.map;
  if (!partition_in(x.info.name))
    wiring.spawn_schedule = spawn_schedule_beside;
  return caf::actor_cast<caf::actor>(
    self_->spawn(channel, x.info, x.settings, std::move(wiring)));
}

/// A CHANNEL starts its own SCHEDULE when it needs one. That of a channel in an
/// engine runs beside the first partition, and ends with it.
void supervisor_state::start_schedule(const channel_child& x) {
  if (partition_in(x.info.name) != 0 || !wiring_.locals)
    return;
  auto made = spawn_schedule(
    self_->system(),
    {x.info, caf::actor_cast<caf::actor>(x.actor),
     wiring_.shards.at(x.info.shard.value),
     wiring_.readers.at(next_reader_++ % wiring_.readers.size()),
     wiring_.directory, supervisor_node_actor{self_}, wiring_.stats,
     wiring_.wall_ms, wiring_.reserve, wiring_.map});
  tie_to_log(made, "schedule", x.actor);
  wiring_.locals->set_channel(schedule_id(whole_id(x.info.id)),
                              caf::actor_cast<caf::actor>(made));
}

/// A BRIDGE ends by itself when its CHANNEL does.
void supervisor_state::start_bridge(channel_child& x) {
  if (auto old = std::exchange(x.bridge, nullptr))
    self_->send_exit(old, caf::exit_reason::user_shutdown);
  if (x.settings.topic && x.info.id == whole_id(x.info.id))
    x.bridge = spawn_bridge(self_->system(),
                            {wiring_.engines, x.settings.topic, x.actor,
                             wiring_.warn, flaw_reporter(wiring_, x.settings)});
  if (x.bridge)
    tie_to_log(x.bridge, "bridge", x.actor);
  if (x.bridge && wiring_.locals)
    wiring_.locals->set_channel(bridge_id(x.info.id), x.bridge);
}

} // namespace eventd::actors
