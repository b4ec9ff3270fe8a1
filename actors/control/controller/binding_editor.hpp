// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "actors/control/controller/pending_change.hpp"
#include "actors/control/runner/queue_runner.hpp"

namespace eventd::actors {

/// What is left to do for a bind or unbind.
enum class binding_step : uint8_t {
  answer,      ///< Nothing, because its queue or exchange is gone.
  confirm,     ///< The rows are as it wants them, but the nodes must confirm.
  edit_object, ///< The request is now a patch of the list in the object.
};

/// The part of the reconciler that changes the bindings of queues and
/// exchanges. Those beyond the first few are rows of their own (decision 47).
class binding_editor {
public:
  binding_editor(controller_core& core, reconciler_steps& steps,
                 queue_runner& queues)
    : core_(core), steps_(steps), queues_(queues) {}

  /// Whether the request is a client's bind or unbind.
  static bool is_binding(const object_request& request);

  /// Call it for each object when this node begins to lead.
  void resume(const std::string& key);

  /// Carries out a bind or unbind, as far as it concerns rows.
  term_task<binding_step> change_binding(pending_change& change);

  /// Users edit a queue or exchange as they see it: with its rows in the list
  /// of bindings. Other objects go to `plan_edit` as they are.
  result<edit> plan_as_shown(pending_change& change,
                             const stored_document& current,
                             const edit_planner& plan_edit);

  object_ptr shown(const object_ptr& object) const {
    return queues_.shown(object);
  }

  /// Removes the rows that a stored change has made unnecessary.
  term_task<> remove_spare_rows(pending_change& change);

  /// Removes the rows that have no object, unless it is doing so already. After
  /// a failure, the next call tries again.
  term_task<> sweep_rows();

private:
  term_task<> remove_rows(std::vector<std::string> keys);

  controller_core& core_;
  reconciler_steps& steps_;
  queue_runner& queues_;
  bool sweeping_ = false;
};

} // namespace eventd::actors
