// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "actors/base/host/engine_driver.hpp"
#include "actors/control/runner/core.hpp"
#include "actors/kind/status.hpp"

namespace eventd::actors {

/// The part of `log_runner` that knows the topics of logs. Each node keeps
/// their plans. The leader of shard 0 also creates, checks and deletes them. It
/// never waits for an engine while it reconciles: a check marks its object when
/// it has updates.
class topic_table {
public:
  explicit topic_table(controller_core& core) : core_(core) {}

  // -- on every node

  /// Reads the plan of a log's object again, or forgets it.
  void read(const std::string& key);

  /// Returns the logs whose plans depend on this ConfigMap or Secret.
  std::vector<std::string> users_of(const std::string& key) const;

  /// Returns the same pointer until the plan changes.
  /// @pre the object has a log in an engine
  std::shared_ptr<const topic_plan> plan_of(const std::string& key) const {
    return topics_.at(key).plan;
  }

  /// Whether the topic may take events although its check has failed.
  /// @pre as above
  bool needs_attempt(const std::string& key) const {
    return topics_.at(key).needs_attempt;
  }

  /// Returns what the object asks of this engine.
  result<topic_order> order_of(const json::object& document,
                               engine_kind engine) const {
    std::set<std::string> asked;
    return order_of(document, engine, asked);
  }

  /// Calls `visit` with the key, origin and plan of each log in an engine.
  void each_plan(const auto& visit) const {
    for (const auto& [key, x] : topics_)
      if (x.plan)
        visit(key, x.origin, *x.plan);
  }

  // -- on the leader of shard 0: topic_checks.cpp

  /// Notes that a topic has just worked, so that its object stays ready when it
  /// moves there.
  void note_working(const std::string& key, std::string uid, topic_state state);

  /// Returns the members of `status.eventd` that give the object its engine.
  /// @errors why it cannot have it now
  result<json::object> bind(const json::object& document,
                            engine_kind engine) const;

  /// Begins the checks that are due.
  void poll();

  /// Whether the first check of the object's present plan is still open.
  bool is_checking(const std::string& key);

  /// Returns what the last check has found, if it has succeeded.
  std::optional<topic_state> state_of(const std::string& key) const;

  /// Updates `appliedRetention` in the object's `status.eventd`. Only a limit
  /// that differs from it may shorten the topic's retention.
  void record_retention(const std::string& key, json::object& own) const;

  /// Adds the conditions about the engine.
  void describe(const std::string& key, const json::object& document,
                channel_facts& facts) const;

  /// Deletes the topic if eventd has created it. It gives up after a minute.
  term_task<> remove(const std::string& key);

  void forget_checks() { checks_.clear(); }

  /// Returns the PARTITIONER of a log, or null.
  std::function<channel_actor(const log_part&)> route_of;

private:
  struct topic {
    std::string uid;
    std::string origin;                     ///< As in `topic_order`.
    std::set<std::string> asked;            ///< The keys that it has looked up.
    std::shared_ptr<const topic_plan> plan; ///< Null if it has no engine yet.
    std::vector<std::string> warnings;
    bool may_adopt = false;
    bool has_settings = false; ///< Its settings are those of the topic.
    bool needs_attempt = false;
    json::object retention;         ///< See `topic_order`.
    json::object applied_retention; ///< As stored, or else `retention`.
  };

  struct check {
    std::string uid;
    std::shared_ptr<const topic_plan> plan;    ///< Of the last one that ended.
    std::shared_ptr<const topic_plan> applied; ///< The topic has its settings.
    std::optional<topic_state> state;
    condition ready;
    bool is_open = false;
    bool has_failed = false; ///< The log of the node says so.
    uint64_t due_tick = 0;
    std::optional<uint64_t> removal_tick = {};          ///< Of the first try.
    std::optional<json::object> applied_retention = {}; ///< In this term.
  };

  result<topic_order> order_of(const json::object& document, engine_kind engine,
                               std::set<std::string>& asked) const;
  bool is_trusted(const json::object& document) const;
  bool sets_topic(const std::string& key, const log_part& log) const;
  void begin_check(const std::string& key);
  void take_state(const std::string& key, result<topic_state> found);
  void probe(const std::string& key, const done_handler& then);
  void end_check(const std::string& key, const result<void>& outcome);
  bool is_taken(const std::string& key) const;
  bool is_open_as_another(const log_part& log) const;

  controller_core& core_;
  std::map<std::string, topic> topics_; ///< By the key of the object.
  std::map<std::string, check> checks_;
};

} // namespace eventd::actors
