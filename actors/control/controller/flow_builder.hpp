// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string>

#include "actors/control/controller/flow_drain.hpp"
#include "actors/control/controller/pending_change.hpp"

namespace eventd::actors {

/// The part of the reconciler that makes the Channels and Subscriptions of
/// flows.
class flow_builder {
public:
  flow_builder(controller_core& core, reconciler_steps& steps)
    : core_(core), steps_(steps) {}

  static bool builds(const resource_kind& kind) { return kind.read_flow; }

  /// Lets the steps or branches of an edited flow keep their parts.
  /// @errors those of `carry_part_numbers`
  result<void> keep_parts(const resource_kind& kind,
                          const stored_document& current, edit& planned) const;

  term_task<> check_drained(std::vector<object_ptr> subscriptions) const {
    return drain_.check_drained(std::move(subscriptions));
  }

  /// Writes the Channels first, and then the Subscriptions. Spare parts go
  /// last, when they have no events, and nothing sends to them any more.
  term_task<> build(const std::string& key, const json::object& flow);

  /// A flow does not wait for the removal of its spare parts, but the answer to
  /// its change does.
  bool removes_a_part(const std::string& key) const;

  /// @param problem why a part could not be written, or empty
  json::object status(const status_frame& frame, const json::object& flow,
                      const std::string& problem) const;

private:
  term_task<> write_parts(const resource_kind& kind, const json::object& flow,
                          bool of_logs);
  term_task<> remove_drained(const std::string& key, const resource_kind& kind,
                             const json::object& flow);

  controller_core& core_;
  reconciler_steps& steps_;
  flow_drain drain_{core_};
};

} // namespace eventd::actors
