// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <functional>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/cluster/member_plan.hpp"
#include "storage/model/error.hpp"

namespace eventd::actors {

/// Which version of the protocol between nodes the members of the cluster
/// speak. It tells what they know: a kind, a field, a command in the log or a
/// message that came with a version is unknown to a node of an older one.
///
/// A member that is away counts with the version that it spoke last, and with 1
/// if this node has never seen it. A node that is being added counts once it
/// has said its version, a removed one does not. Threads: any. Blocking: a
/// mutex that is held for a copy.
class member_versions {
public:
  /// Of a node that is alone: nobody else has to know anything.
  member_versions() = default;

  /// `nodes` may be called by any thread, for as long as this is used.
  explicit member_versions(std::function<std::vector<node_view>()> nodes)
    : nodes_(std::move(nodes)) {}

  /// Whether all members speak `version` or a later one. `what` is new in it:
  /// the failure says "node 3 at 10.0.0.3:7400 runs eventd 0.1.0, which does
  /// not know this kind; upgrade it first".
  /// @errors `ec::invalid_request`, which no client repeats by itself;
  ///   `ec::unreachable` if the version of a member is not known yet
  result<void> all_speak(uint32_t version,
                         std::string_view what = "this kind") const;

  /// The connected members, without `except`, that speak `version` or a later
  /// one.
  std::vector<uint64_t> that_speak(uint32_t version, uint64_t except) const;

  /// The members to which this node has no connection.
  std::vector<uint64_t> away() const;

  /// Of one node; 1 if it is not known.
  uint32_t version_of(uint64_t node) const;

private:
  std::function<std::vector<node_view>()> nodes_; ///< Empty: it is alone.
};

} // namespace eventd::actors
