// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <set>
#include <string>

#include "actors/store/object_table.hpp"

namespace eventd::actors {

/// The nodes that have to know of a change before it is in effect.
struct effect_scope {
  std::set<shard_id> shards; ///< Their leaders run something that it affects.
  bool everywhere = false;   ///< Any node may use the object.

  /// Adds what depends on the object with this key, as the table has it now.
  /// Call it before and after the change; the object need not exist. Nothing
  /// can act on an old version of an object that `is_new`, so that is needed
  /// everywhere only if it may grant rights.
  void add(const object_table& table, size_t shard_count,
           const std::string& key, bool is_new);
};

} // namespace eventd::actors
