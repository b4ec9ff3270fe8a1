// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <set>
#include <string>

#include "actors/control/runner/runner.hpp"
#include "actors/extensions/queue/binding_rows.hpp"
#include "actors/extensions/queue/hub.hpp"

namespace eventd::actors {

/// Keeps this node's routing table, and runs the QUEUEs and EXCHANGEs of the
/// shards that it leads, and the QUEUEs in its memory. It leaves the log of a
/// Queue to the runner of logs.
class queue_runner : public runner {
public:
  queue_runner(controller_core& shared, runner& logs)
    : runner(shared, kind_role::log, lead_stage::current), logs_(logs) {}

  bool runs(const resource_kind* kind) const override {
    return kind == &queue_kind;
  }

  /// A reload hides why a queue has gone, so it counts as lost.
  void set_reloading(bool x);

  /// Returns null unless the key is that of a live queue or exchange.
  target_ptr target_at(const std::string& key) const;

  /// All live queues and exchanges, by key.
  const std::map<std::string, target_ptr>& targets() const { return targets_; }

  /// Lets a target follow `policies` as they are now.
  void choose_again(const std::string& key);

  /// By namespace, in the order of `outranks`. The `policy_runner` writes them.
  std::map<std::string, std::vector<policy_ptr>, std::less<>> policies;

  binding_rows& rows() { return rows_ ? *rows_ : rows_.emplace(hub().routes); }

  /// Returns any object as users see it: see `binding_rows::shown`.
  object_ptr shown(const object_ptr& x);

  void changed(const stored_object& x, const table_row& before) override;
  void tick() override;
  void rest(shard_id shard, answer_counter& pending) override;
  void reports(const object_query& what,
               const statistics_handler& then) override;

  result<void> prepare(const resource_kind& kind,
                       json::object& document) override;

  term_task<std::optional<json::object>>
  advance(const table_row& row, const json::object& document) override {
    return logs_.advance(row, document);
  }

  placement where(const stored_object& x) const override {
    return logs_.where(x);
  }

  std::optional<json::object> status(const status_frame& in,
                                     const json::object& document,
                                     const std::string& problem) override;

  term_task<> tear_down(const table_row& row) override {
    return logs_.tear_down(row);
  }

private:
  queue_hub& hub() const { return *core.wiring.queues; }
  policy_choice choose(std::string_view space, std::string_view name,
                       unsigned type) const;
  target_ptr read_with_policies(const object_ptr& x,
                                const target_ptr& before) const;
  bool starts_as_quorum(const json::object& document) const;
  json::array policy_ttls(const json::object& document,
                          const queue_spec& spec) const;
  bool should_run(const route_target& x) const;
  void refresh(const std::string& key) override;
  spawned_child spawn(const std::string& key) override;
  void take_over(const table_row& row) override { refresh(row.object->key); }
  void let_go(shard_id shard) override;
  void remove_orphans();
  void remove(const target_ptr& x, bool marks_first = false);

  runner& logs_;
  std::optional<binding_rows> rows_; ///< The hub is younger than this runner.
  std::map<std::string, target_ptr> targets_; ///< By key.
  /// The keys of the queues in memory, by their node and its run.
  std::map<std::pair<uint64_t, std::string>, std::set<std::string>> in_memory_;
  std::map<uint64_t, uint64_t> away_ticks_; ///< By node.
  std::set<std::string> removing_;          ///< Uids.
  std::set<std::string> marked_; ///< The keys of queues with a loss mark.
  bool is_reloading_ = false;
};

} // namespace eventd::actors
