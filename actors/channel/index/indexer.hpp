// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/base/protocol/interfaces.hpp"
#include "actors/base/stats/stats.hpp"
#include "actors/channel/index/index_builder.hpp"
#include "actors/cluster/member_versions.hpp"
#include "storage/rocks/disk_reserve.hpp"

namespace eventd::actors {

struct indexer_wiring {
  storage::database* database = nullptr; ///< Outlives the actor.
  storage::index_ptr index;
  std::shared_ptr<node_stats> stats;
  std::shared_ptr<storage::disk_reserve> reserve; ///< Null: never low.
  std::function<void(const std::string&)> warn;   ///< A line for the log.
  member_versions members = {};
};

/// Drives the `index_builder` of a node.
class indexer_state {
public:
  static constexpr const char* name = "eventd.indexer";
  using pointer = indexer_actor::stateful_pointer<indexer_state>;

  indexer_state() = default;

  indexer_actor::behavior_type start(pointer self, indexer_wiring wiring);

private:
  void tick();
  void fill_gaps();
  pointer self_ = nullptr;
  indexer_wiring wiring_;
  std::optional<index_builder> builder_;
  bool is_filling_ = false; ///< The next step is in the mailbox.
  int64_t next_warning_ms_ = 0;
};

/// Blocking: spawn it detached; tests may spawn it on their scheduler.
indexer_actor::behavior_type indexer(indexer_state::pointer self,
                                     indexer_wiring wiring);

} // namespace eventd::actors
