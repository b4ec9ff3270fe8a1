// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <caf/system_messages.hpp>

#include "actors/controller/core.hpp"
#include "actors/source/source.hpp"
#include "actors/supervisor/restart_policy.hpp"

namespace eventd::actors {

/// The shard whose leader runs a source that is bound to no node, and keeps its
/// position: that of its name.
shard_id home_of(std::string_view namespace_name, std::string_view name,
                 size_t shards);

/// The node that runs a source now; 0: none that is known.
uint64_t node_of_source(const controller_core& core,
                        const json::object& document);

/// Removes the rows with changes of the position of a deleted source. Any shard
/// may have had its sink. It does not wait: a row that stays harms nobody.
void remove_source_changes(const controller_core& core, const std::string& uid,
                           shard_id home);

/// Runs the SOURCEs of this node: those whose home shard it leads, and those
/// that are bound to it. Starts them again when they die.
class source_runner {
public:
  source_runner(controller_core& core, source_watcher_actor watcher)
    : core_(core), watcher_(std::move(watcher)) {}
  /// Ends all SOURCEs at once.
  ~source_runner() { end_all(); }

  source_runner(const source_runner&) = delete;
  source_runner& operator=(const source_runner&) = delete;

  /// Is told each new report, with the key of its source. An empty report
  /// means that the source does not run here any more.
  std::function<void(const std::string& key, const std::string& report)>
    on_report = [](const std::string&, const std::string&) {};

  void take_over(shard_id shard);
  void let_go(shard_id shard);

  /// An object has changed: it may be a source, or what one refers to.
  void changed(const stored_object& x);

  /// A SOURCE has ended.
  void down(const caf::down_msg& x);
  /// What is due. Call it often.
  void tick();
  /// A SOURCE tells about itself.
  void take(const std::string& uid, std::string report);

  /// Ends the source for good, and then takes its leave outside, such as by the
  /// removal of a webhook; then calls `then`.
  void end(const std::string& uid, std::function<void()> then);

  /// Another node is about to lead the shard. Stops its sources, and calls
  /// `then` when they have stored their positions. They start again soon if the
  /// shard stays here.
  void rest(shard_id shard, std::function<void()> then);
  /// The node stops. The same for all sources, and none starts again.
  void stop_all(std::function<void()> then);

  /// The actor of a source; null: it does not run here.
  source_actor find(const std::string& key) const;
  /// The newest report of each, as text.
  std::vector<std::string> reports() const;
  /// Ends all at once, and starts none again.
  void end_all();

private:
  struct child {
    std::string uid;
    std::string key;
    uint64_t mark = 0; ///< A hash of all that its order was made of.
    /// Keys of the objects that were looked up for it, there or not.
    std::set<std::string> asked;
    std::optional<source_order> order; ///< None: it cannot run.
    std::string node;                  ///< It is bound to it.
    shard_id home;
    /// The last one that could be read, also while there is no sink.
    std::shared_ptr<const source_plan> plan;
    source_actor actor;
    bool ending = false;              ///< The actor was told to end.
    bool gone = false;                ///< It is not to start again.
    std::function<void()> when_ended; ///< Set: it ends for good.
    std::vector<std::function<void()>> when_down;
    restart_policy policy;
    int64_t due_ms = 0; ///< It does not start before. By the steady clock.
    std::string name;   ///< "PingSource default/tick", for the log.
    std::string report; ///< As SOURCE encodes it.
  };

  bool is_ours(const child& x) const;
  void refresh(const std::string& key);
  std::optional<json::object> look_up(child& x, const reference& to,
                                      uint64_t& mark);
  void remove(const std::string& uid);
  void take_leave(child x, std::function<void()> then);
  void forget_asked(const child& x, const std::string& uid);
  void start(child& x);
  void halt(child& x);
  void halt_all(const std::function<bool(const child&)>& is_meant,
                std::function<void()> then);
  void set_report(child& x, std::string report);
  int64_t steady_ms() const;
  void order(child& x, const resource_kind& kind, const json::object& document);

  controller_core& core_;
  source_watcher_actor watcher_;
  std::set<uint64_t> own_;                ///< Shards led here.
  std::map<std::string, child> children_; ///< By uid.
  /// Key of an object, uid of a source that has looked it up.
  std::set<std::pair<std::string, std::string>> users_;
  std::map<caf::actor_addr, std::string> running_; ///< To uids.
  std::map<std::string, std::string> uids_;        ///< By key.
  std::set<std::pair<int64_t, std::string>> due_;  ///< When to start which uid.
  int64_t clock_offset_ms_ = 0; ///< Of the wall clock from the steady one.
  bool is_stopped_ = false;
};

} // namespace eventd::actors
