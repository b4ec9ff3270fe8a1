// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/control/runner/queue_runner.hpp"

namespace eventd::actors {

/// Brings each change of a QueuePolicy to this node's queues and exchanges. It
/// works in short turns, because a namespace may have thousands of them.
class policy_runner : public runner {
public:
  policy_runner(controller_core& shared, queue_runner& queues)
    : runner(shared, kind_role::nothing, lead_stage::current), queues_(queues) {
  }

  bool runs(const resource_kind* kind) const override {
    return kind == &queue_policy_kind;
  }
  bool is_waiting(const std::string& key) override {
    return sweeps_.contains(key);
  }

  void changed(const stored_object& x, const table_row& before) override;
  void reports(const object_query& what,
               const statistics_handler& then) override;
  result<void> prepare(const resource_kind& kind,
                       json::object& document) override;
  placement where(const stored_object& x) const override;
  std::optional<json::object> status(const status_frame& in,
                                     const json::object& document,
                                     const std::string& problem) override;
  term_task<> tear_down(const table_row&) override { co_return {}; }

private:
  /// One change on its way through the targets of its namespace.
  struct sweep {
    std::string space;
    std::string object_name;
    policy_ptr policy;     ///< Null if it was deleted.
    std::string done = {}; ///< The key of the last target that has it.
  };

  void refresh(const std::string&) override {}
  void let_go(shard_id) override {}

  /// @returns false if the time has run out first
  bool carry_on(sweep& x, int64_t end_ms);
  void take_turn();

  queue_runner& queues_;
  // By the key of the policy:
  std::map<std::string, json::object> specs_;
  std::map<std::string, sweep> sweeps_;
  std::string last_swept_;
  bool has_next_turn_ = false;
};

} // namespace eventd::actors
