// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <set>
#include <string>

#include "actors/control/runner/core.hpp"

namespace eventd::actors {

/// The nodes that have to know of a change before it is in effect.
struct effect_scope {
  std::set<shard_id> shards; ///< Their leaders run something that it affects.
  bool everywhere = false;   ///< Any node may use the object.

  /// Adds the nodes that depend on the object with this key, which need not
  /// exist. Call it before and after the change. No node can act on an old
  /// version of an object that `is_new`, so all nodes need that object only if
  /// it may grant rights.
  void add(const controller_core& core, const std::string& key, bool is_new);
};

} // namespace eventd::actors
