// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>

#include "actors/controller/core.hpp"

namespace eventd::actors {

/// Runs the GROUPs whose shard this node leads, and starts those again that
/// have ended.
class group_runner {
public:
  explicit group_runner(controller_core& core) : core_(core) {}

  /// This node has begun or ceased to lead a shard.
  void lead(shard_id shard, bool is_here);

  /// An object has changed: it may be a Group.
  void changed(const stored_object& x);

  /// An actor has ended: it may be a GROUP.
  void down(const caf::down_msg& x);

  /// Lets the calls of a shard finish before another node leads it. Calls
  /// `then` when they have, or when that takes too long.
  void rest(shard_id shard, const std::function<void()>& then);

  /// Call it once a second.
  void restart();

  /// Ends all, and starts none again.
  void end_all();

private:
  struct child {
    std::string uid;
    caf::actor actor;
    shard_id home;
  };

  void refresh(const std::string& name);
  void stop(const std::string& name);

  controller_core& core_;
  std::set<uint64_t> own_;                ///< Shards led here.
  std::map<std::string, child> children_; ///< By "namespace/name".
  std::map<caf::actor_addr, std::string> names_;
  std::set<std::string> ended_;
};

} // namespace eventd::actors
