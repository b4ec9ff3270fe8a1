// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <caf/send.hpp>
#include <caf/system_messages.hpp>

#include "actors/base/clock/actor_time.hpp"
#include "actors/base/errors/error.hpp"
#include "actors/base/stats/stats.hpp"
#include "actors/cluster/local_actors.hpp"
#include "actors/control/supervisor/restart_policy.hpp"
#include "storage/model/assert.hpp"

namespace eventd::actors {

/// An actor may learn before its parent that its object is deleted, that its
/// shard has moved, or that its topic was created again. These are no crashes.
inline bool is_crash(const caf::error& why) {
  return why != caf::exit_reason::user_shutdown
         && !is_unavailable(from_caf(why))
         && from_caf(why) != ec::epoch_mismatch;
}

struct supervision_wiring {
  caf::scheduled_actor* parent = nullptr;
  std::shared_ptr<node_stats> stats;
  std::shared_ptr<local_actors> locals;         ///< May be null.
  std::function<void(const std::string&)> warn; ///< A line for the log.
};

struct spawned_child {
  caf::actor actor = {};  ///< Null if it cannot run now.
  std::string title = {}; ///< For the log: "queue shop/orders".
  /// If it has a name, FORWARDERs and other nodes find it while it runs.
  call_target kind = {};
  std::string name = {};
};

/// Keeps the children of an actor running. The parent says which should run,
/// and how to spawn one. This class watches them, logs and counts each crash,
/// and starts the child again when `restart_policy` allows it.
template <class Id>
class supervision {
public:
  /// After returning no actor, the parent must call `start` again.
  using spawn_handler = std::function<spawned_child(const Id&)>;
  /// Runs before the restart, and may call `stop` or `delay`. It gets a reason
  /// only if the end was not expected.
  using end_handler
    = std::function<void(const Id&, const std::optional<caf::error>&)>;

  /// Keeps the reference, so the parent may fill `wiring` in later.
  supervision(const supervision_wiring& wiring, spawn_handler spawn,
              end_handler ended)
    : wiring_(wiring), spawn_(std::move(spawn)), ended_(std::move(ended)) {}

  /// The child should run from now on. It starts at once, unless it is running
  /// or delayed.
  void start(const Id& id) {
    auto& child = children_[id];
    if (is_closed_ || child.now.actor || child.due_ms > now_ms())
      return;
    child.now = spawn_(id);
    if (!child.now.actor)
      return;
    child.is_ending = false;
    child.policy.started(now_ms());
    wiring_.parent->monitor(child.now.actor);
    ids_.emplace(child.now.actor.address(), id);
    if (is_listed(child.now))
      wiring_.locals->set(child.now.kind, child.now.name, child.now.actor);
  }

  /// Ends the child at once and forgets it, without calling the `end_handler`.
  void stop(const Id& id) {
    auto child = children_.extract(id);
    if (child && child.mapped().now.actor)
      caf::anon_send_exit(detach(child.mapped()).actor,
                          caf::exit_reason::user_shutdown);
  }

  /// Notes that the parent asks the actor to end, so that this is no crash.
  /// Returns false if it does not run, or was asked before.
  bool expect_end(const Id& id) {
    return find(id) && !std::exchange(children_.at(id).is_ending, true);
  }

  /// Holds the next start of the child back for this time.
  void delay(const Id& id, int64_t wait_ms) {
    auto due_ms = children_.at(id).due_ms = now_ms() + wait_ms;
    auto [due, is_new] = delayed_.try_emplace(due_ms);
    due->second.push_back(id);
    if (is_new)
      run_after(wiring_.parent, wait_ms, [this, due_ms] {
        auto ids = delayed_.extract(due_ms);
        for (const auto& each : ids.mapped())
          restart(each);
      });
  }

  /// Starts no child from now on, because the node stops.
  void close() { is_closed_ = true; }

  void stop_all() {
    close();
    while (!children_.empty())
      stop(children_.begin()->first);
  }

  /// The parent passes on each of these messages, also of other actors.
  void down(const caf::down_msg& message) {
    auto known = ids_.find(message.source);
    if (known == ids_.end())
      return;
    auto id = known->second;
    auto& child = children_.at(id);
    auto title = detach(child).title;
    std::optional<caf::error> why;
    if (!child.is_ending && !is_closed_) {
      why = message.reason;
      auto wait_ms = child.policy.died(now_ms());
      report(title, *why, wait_ms);
      delay(id, wait_ms);
    }
    ended_(id, why);
    restart(id);
  }

  /// Returns null if the child does not run.
  caf::actor find(const Id& id) const {
    auto child = children_.find(id);
    return child == children_.end() ? nullptr : child->second.now.actor;
  }

  bool is_ending(const Id& id) const {
    auto child = children_.find(id);
    return child != children_.end() && child->second.is_ending;
  }

  bool is_closed() const { return is_closed_; }

private:
  struct entry {
    spawned_child now;
    restart_policy policy;
    int64_t due_ms = INT64_MIN; ///< Its earliest start.
    bool is_ending = false;     ///< Until the next actor starts.
  };

  int64_t now_ms() const { return clock_ms(wiring_.parent); }

  bool is_listed(const spawned_child& child) const {
    return wiring_.locals && !child.name.empty();
  }

  void restart(const Id& id) {
    if (children_.contains(id))
      start(id);
  }

  spawned_child detach(entry& child) {
    auto last = std::exchange(child.now, {});
    auto erased = ids_.erase(last.actor.address());
    EVENTD_ASSERT(erased == 1);
    if (is_listed(last))
      wiring_.locals->erase(last.kind, last.name, last.actor);
    return last;
  }

  void report(const std::string& title, const caf::error& why,
              int64_t wait_ms) const {
    if (why == caf::exit_reason::user_shutdown)
      return; // A user has deleted its object.
    if (is_crash(why))
      ++wiring_.stats->actor_restarts;
    wiring_.warn(title + (is_crash(why) ? " died (" : " stopped (")
                 + from_caf(why).detail + "), restarting in "
                 + std::to_string(wait_ms) + " ms");
  }

  const supervision_wiring& wiring_;
  spawn_handler spawn_;
  end_handler ended_;
  std::map<Id, entry> children_;
  std::map<caf::actor_addr, Id> ids_;          ///< Of the children that run.
  std::map<int64_t, std::vector<Id>> delayed_; ///< Each time has one timer.
  bool is_closed_ = false;
};

} // namespace eventd::actors
