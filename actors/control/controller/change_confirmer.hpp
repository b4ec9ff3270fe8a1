// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "actors/control/controller/pending_change.hpp"

namespace eventd::actors {

/// Asks the nodes that a stored change concerns whether they act on it.
class change_confirmer {
public:
  explicit change_confirmer(controller_core& core) : core_(core) {}

  /// Makes one attempt.
  /// @pre the change has a scope
  term_task<> confirm(const pending_change& change);

private:
  term_task<> confirm_shard(const pending_change& change, shard_id shard);
  term_task<> fence(shard_id shard);
  term_task<> reach(uint64_t node, std::optional<std::string> uid);
  term_task<> check_is_down(uint64_t node, uint64_t witness);

  controller_core& core_;
  /// The version of the objects that was last written to each shard.
  std::map<shard_id, uint64_t> fences_;
};

} // namespace eventd::actors
