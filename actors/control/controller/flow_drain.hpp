// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <vector>

#include "actors/control/controller/backlog_probe.hpp"
#include "actors/control/controller/change_confirmer.hpp"

namespace eventd::actors {

/// Makes sure that the parts which an edit takes from a flow have no events.
///
/// An edit is refused if they have a backlog. Events may still reach them until
/// the edit is in effect on all nodes. Those take the old way through the flow,
/// so its spare parts stay until they are idle.
class flow_drain {
public:
  explicit flow_drain(controller_core& core) : core_(core) {}

  /// Gives these Subscriptions a second to finish the events that they have
  /// now, so that a busy flow can be edited.
  /// @errors `ec::conflict` if one has a backlog; `ec::not_ready` if one does
  ///   not answer
  term_task<> check_drained(std::vector<object_ptr> subscriptions) const;

  /// Returns the spare parts that can be removed now.
  term_task<std::vector<std::string>> removable_parts(const resource_kind& kind,
                                                      const json::object& flow);

private:
  using backlogs = std::vector<log_backlog>;

  term_task<> wait_ms(int64_t duration_ms) const;
  term_task<backlogs> backlog_to_drain(object_ptr subscription) const;
  term_task<> await_progress(object_ptr subscription, backlogs first,
                             uint64_t end_tick) const;
  term_task<uint64_t> idle_ends(std::vector<object_ptr> subscriptions) const;
  term_task<> await_rewiring(const resource_kind& kind,
                             const json::object& flow);

  controller_core& core_;
  backlog_probe probe_{core_};
  change_confirmer confirmer_{core_};
};

} // namespace eventd::actors
