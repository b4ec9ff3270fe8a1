// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <caf/system_messages.hpp>

#include "actors/base/clock/actor_time.hpp"
#include "actors/control/runner/core.hpp"
#include "actors/kind/status.hpp"
#include "actors/objects/store/edit.hpp"

namespace eventd::actors {

/// How far this node has come in taking a shard over.
enum class lead_stage : uint8_t {
  none,    ///< Another node leads it.
  elected, ///< This node leads it, and is reading its `objects_cursor`.
  behind,  ///< This node has missed changes of objects that concern the shard.
  current,
};

/// How long `tear_down` waits for an actor to end.
inline constexpr std::chrono::seconds tear_down_timeout{10};

using statistics_handler
  = std::function<void(std::shared_ptr<const object_statistics>)>;

/// Runs the objects of one role, as a part of CONTROLLER. This base tracks the
/// shards that this node leads, and supervises the actors that a runner starts.
class runner {
public:
  /// Adds itself to `core.runners`.
  /// @param needs the stage from which it runs the objects of a shard
  runner(controller_core& shared, kind_role role, lead_stage needs);
  virtual ~runner() { children.stop_all(); }

  runner(const runner&) = delete;
  runner& operator=(const runner&) = delete;

  virtual bool runs(const resource_kind* kind) const {
    return kind && kind->role == role_;
  }

  // -- on every node ----------------------------------------------------------

  /// A shard has reached a new stage on this node.
  void lead(shard_id shard, lead_stage stage);

  /// An object of any known kind has changed in the table, or has left it.
  virtual void changed(const stored_object& x, const table_row& before) = 0;

  /// An actor has ended. It may be the child of another runner.
  void down(const caf::down_msg& x) { children.down(x); }

  /// Called when the table has all objects again, also at the start.
  virtual void reloaded() {}
  /// Called every `controller_tick_ms`.
  virtual void tick() {}

  /// Another node is about to lead the shard. The runner lets its work there
  /// finish, and adds what it waits for to `pending`.
  virtual void rest(shard_id /*shard*/, answer_counter& /*pending*/) {}

  /// Collects the live statistics of some of its objects from all nodes.
  virtual void reports(const object_query& what,
                       const statistics_handler& then);

  /// Ends all children at once, because CONTROLLER ends.
  virtual void end() { children.stop_all(); }

  // -- on the leader of shard 0, for the reconciler ---------------------------

  /// Checks a new object against what runs elsewhere, and may add warnings.
  virtual term_task<> admit(const resource_kind& /*kind*/, edit& /*planned*/) {
    co_return {};
  }

  /// The same for a change. It may also add to the status.
  virtual term_task<> admit_change(const resource_kind& /*kind*/,
                                   const json::object& /*current*/,
                                   edit& /*planned*/) {
    co_return {};
  }

  /// Adds what only the server can decide to a new object, or refuses it.
  virtual result<void> prepare(const resource_kind& /*kind*/,
                               json::object& /*document*/) {
    return {};
  }

  /// Carries out a step that changes what `status.eventd` stores. Returns the
  /// new document, or nothing if no such step is due. `row` is valid only until
  /// the task suspends.
  virtual term_task<std::optional<json::object>>
  advance(const table_row& /*row*/, const json::object& /*document*/) {
    co_return std::nullopt;
  }

  /// Prepares an engine for the events of a log, and returns the edit that
  /// moves them there. The object is locked until that is stored.
  virtual term_task<edit> plan_move(std::string /*key*/,
                                    object_request /*request*/) {
    co_return failure{ec::invalid_request, "only a Channel or Broker can move"};
  }

  /// Whether another system is about to tell if the object works. The answer to
  /// a change waits a little for that.
  virtual bool is_waiting(const std::string& /*key*/) { return false; }

  /// Returns where an object runs. `x.text` is null if the object is gone.
  virtual placement where(const stored_object& x) const;

  /// Whether an object can name the node that runs it.
  virtual bool can_bind() const { return false; }

  /// Returns the uids that the leader of `shard` must run before a change of
  /// the object is in effect. If there is none, the leader only has to know of
  /// it.
  virtual std::vector<std::string> awaited_uids(const std::string& /*key*/,
                                                shard_id /*shard*/) const {
    return {};
  }

  /// Returns the status to store, or nothing if the descriptor decides it.
  /// `problem` says why the last step of the reconciler failed, if it did.
  virtual std::optional<json::object> status(const status_frame& /*in*/,
                                             const json::object& /*document*/,
                                             const std::string& /*problem*/) {
    return {};
  }

  /// Asks the nodes for their new reports, or with `wants_all` for all of them,
  /// and marks the objects whose status they change.
  virtual void poll(bool /*wants_all*/) {}

  /// Drops all that `poll` has read, because the reconciler has ended.
  virtual void forget_reports() {}

  /// Ends what runs for a deleted object on any node, and removes its data.
  /// After a failure the reconciler calls it again. `row` is valid only until
  /// the task suspends.
  virtual term_task<> tear_down(const table_row& row) = 0;

protected:
  lead_stage stage_of(shard_id shard) const;
  bool leads(shard_id shard) const { return stage_of(shard) >= needs_; }
  bool leads_any() const;
  /// Whether an object runs here. `node` is empty unless it is bound to one.
  bool is_ours(shard_id home, const std::string& node) const;

  /// Starts, changes or stops what runs for the object with this key.
  virtual void refresh(const std::string& key) = 0;
  /// Called for each object in `keys_by_shard` when this node gets its shard.
  virtual void take_over(const table_row& row);
  /// Stops what runs only because this node led the shard.
  virtual void let_go(shard_id shard) = 0;

  /// The two handlers of `children`.
  virtual spawned_child spawn(const std::string& /*id*/) { return {}; }
  virtual void ended(const std::string& /*id*/,
                     const std::optional<caf::error>& /*why*/) {}

  int64_t steady_ms() const { return clock_ms(core.self); }

  controller_core& core;
  supervision<std::string> children;

private:
  kind_role role_;
  lead_stage needs_;
  std::map<shard_id, lead_stage> stages_;
};

} // namespace eventd::actors
