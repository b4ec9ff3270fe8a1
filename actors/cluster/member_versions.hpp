// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <functional>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/base/protocol/features.hpp"
#include "actors/cluster/member_plan.hpp"
#include "storage/model/error.hpp"

namespace eventd::actors {

/// Tells which version of the protocol between nodes each member of the cluster
/// speaks. A node does not know the kinds, fields, log commands and messages
/// that a later version has added.
///
/// A member that is not connected counts with the version that it spoke last,
/// or with 1 if this node has never seen it. A node that is being added counts
/// once it has sent its version. A removed node does not count.
/// Threads: any. Blocking: holds a mutex while it copies the list.
class member_versions {
public:
  /// For a single node, which need not consider any other.
  member_versions() = default;

  /// Any thread may call `nodes` for as long as this object is used.
  explicit member_versions(std::function<std::vector<node_view>()> nodes)
    : nodes_(std::move(nodes)) {}

  bool is_cluster() const { return nodes_ != nullptr; }

  /// Checks that all members speak `version` or a later one. `what` names the
  /// new feature for the error: "node 3 at 10.0.0.3:7400 runs eventd 0.1.0,
  /// which does not know this kind; upgrade it first".
  /// @errors `ec::invalid_request`, which clients do not retry;
  ///   `ec::unreachable` if the version of a member is not known yet
  result<void> all_speak(uint32_t version,
                         std::string_view what = "this kind") const;

  /// Returns the connected members, other than `except`, that speak `version`
  /// or a later one.
  std::vector<uint64_t> that_speak(uint32_t version, uint64_t except) const;

  /// Returns the members to which this node has no connection.
  std::vector<uint64_t> away() const;

  /// Whether the node has said that it stops, and has not started again.
  bool is_leaving(uint64_t node) const;

  /// Returns the version of one node, or 1 if it is not known.
  uint32_t version_of(uint64_t node) const;

private:
  std::function<std::vector<node_view>()> nodes_; ///< Empty on a single node.
};

} // namespace eventd::actors
