// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <string>

#include "actors/control/runner/topic_table.hpp"

namespace eventd::actors {

/// Finds out on each node of a cluster whether it reaches the engines that have
/// channels, so that a node that alone does not can hand its shards over.
/// Servers that a user has named do not count: they could degrade any node.
class engine_probes {
public:
  engine_probes(const controller_core& core, const topic_table& topics)
    : core_(core), topics_(topics) {}

  /// Call it every `controller_tick_ms`.
  void tick();

private:
  struct probe {
    uint64_t shards = 0;
    bool is_open = false;
    uint64_t reached_tick = 0; ///< When it last answered; 0: never.
    uint64_t failed_tick = 0;  ///< Since when it fails; 0: it does not.
    std::string problem;
  };

  void begin(const std::string& name, topic_plan plan);
  void publish() const;

  const controller_core& core_;
  const topic_table& topics_;
  std::map<std::string, probe> probes_; ///< By `engine_reach::name`.
  uint64_t ticks_ = 0;
};

} // namespace eventd::actors
