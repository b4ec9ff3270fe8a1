// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/control/controller/effect_scope.hpp"
#include "actors/control/controller/loss_count.hpp"
#include "actors/control/runner/core.hpp"
#include "actors/objects/store/edit.hpp"

namespace eventd::actors {

using edit_planner = std::function<result<edit>(const stored_document&)>;

/// A change of one object, from its request to its answer.
struct pending_change {
  std::string key;
  const resource_kind* kind = nullptr;
  edit_planner plan = {}; ///< If empty, `request` says what to change.
  object_request request = {};
  std::string_view verb = "write"; ///< For the log.
  std::string uid = {};
  object_response response = {};
  std::function<void()> on_stored = {}; ///< May be empty.
  /// Empty for a part of another change, which waits for all its parts.
  std::optional<effect_scope> scope = {};
  bool is_new = false;       ///< It creates the object, or has tried to.
  bool is_stored = false;    ///< Its write has succeeded.
  bool keeps_answer = false; ///< It shows the object as it was first stored.
  bool is_binding = false;   ///< A client's bind or unbind.
  bool is_move = false;      ///< It moves a log into an engine.
  uint64_t end_tick = 0;     ///< From this tick on, a failure is answered.
  /// The rows of bindings to remove once the object is written.
  std::vector<std::string> spare_rows = {};
  std::vector<loss_notice> losses = {};
};

/// The steps that the reconciler offers to its parts, which know the details of
/// bindings, flows and workloads.
class reconciler_steps : public reconciler_base {
public:
  /// Changes an object on behalf of its owner.
  virtual term_task<> run_part(pending_change part) = 0;

  /// Writes the status if it differs from the stored one.
  virtual term_task<> update_status(const std::string& key) = 0;

  /// Begins to remove these objects, and reconciles their owner again if that
  /// fails.
  virtual void remove_spare(const std::string& owner_key,
                            std::vector<std::string> keys) = 0;

  /// Both reconcile the object again at the next second. `fail` also shows the
  /// problem in its status.
  virtual void retry(const std::string& key) = 0;
  virtual void fail(const std::string& key, const failure& why) = 0;

  /// Both write the object again without a change, so that watchers get it.
  virtual void rewrite_now(const std::string& key) = 0;
  virtual void rewrite_soon(const std::string& key) = 0;

  /// Whether the object is being changed, or its last step has failed.
  virtual bool has_work(const std::string& key) const = 0;
};

} // namespace eventd::actors
