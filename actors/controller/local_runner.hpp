// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <unordered_map>

#include "actors/controller/core.hpp"

namespace eventd::actors {

/// Sees to it that the logs and subscriptions of the shards that this node
/// leads run here, and no others; and that DIRECTORY knows all logs.
class local_runner {
public:
  explicit local_runner(controller_core& core) : core_(core) {}

  bool leads(shard_id shard) const { return own_.contains(shard.value); }
  /// @param is_behind this node has missed changes that concern the shard. Its
  ///   logs then take events but remove none, and no subscription runs, until
  ///   this is called again.
  void take_over(shard_id shard, bool is_behind);
  void let_go(shard_id shard);

  /// An object has changed in the table.
  /// @param before its previous row
  void changed(const stored_object& x, const table_row& before);

private:
  void run_log(const std::string& namespace_name, const std::string& name,
               const log_part* before);
  void open(const log_part& log);
  void follow(const std::string& key);
  void end(const stored_object& x);
  void follow_users(const std::string& namespace_name, const std::string& name);

  controller_core& core_;
  std::set<uint64_t> own_; ///< Shards led here.
  std::set<shard_id> behind_;
  std::map<channel_id, channel_settings> open_; ///< What runs here, and how.
  struct told {
    uint64_t mark = 0; ///< A hash of its spec.
    shard_id shard;
  };
  /// What each subscription was told last, by uid.
  std::unordered_map<std::string, told> told_;
};

} // namespace eventd::actors
