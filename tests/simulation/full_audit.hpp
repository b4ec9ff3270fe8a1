// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <string>
#include <utility>

#include "tests/simulation/full_cluster.hpp"

namespace eventd::tests {

/// Checks the logs and leaders of a `full_cluster`. It sees a violation even if
/// no client happens to ask the wrong node at the wrong moment.
class full_audit {
public:
  explicit full_audit(full_cluster& cluster);

  /// While this is set, leadership may change only by a handover.
  bool expects_stable_leaders = false;

  /// Names a node that lacks entries which were applied a second or two ago.
  /// Returns an empty string if there is none.
  std::string debt() const;

private:
  void check_all();
  void check_entries(size_t node, uint32_t shard);
  void check_progress(size_t node, uint32_t shard, raft_index last,
                      int64_t since_ms);
  void check_election(size_t node, uint32_t shard);

  full_cluster& cluster_;
  /// The term and a hash of the applied entries that were seen, by shard.
  std::array<std::map<raft_index, std::pair<raft_term, size_t>>, full_shards>
    entries_;
  std::array<raft_index, full_shards> due_{};
};

} // namespace eventd::tests
