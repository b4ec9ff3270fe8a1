// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <unordered_map>
#include <vector>

#include "actors/cluster/fitness.hpp"
#include "runtime/base/net/net.hpp"

namespace eventd::limits {

inline constexpr int64_t history_interval_s = 10;
inline constexpr size_t history_samples_max = 360; ///< One hour.

/// A node tells its peers the traffic of its busiest namespaces. The other
/// namespaces count only in the total.
inline constexpr size_t history_namespaces_max = 64;

} // namespace eventd::limits

/// The last hour of the cluster's traffic, for the console's charts. Each node
/// measures the shards that it leads, and learns the rest from its peers.
namespace eventd::runtime {

class bus;

using traffic_list = std::vector<actors::namespace_traffic>;

/// Turns the counters of actors into the rates of their namespaces. Pure.
class traffic_meter {
public:
  /// Adds the counters of one actor, which begin at 0 when it starts.
  /// @param counters has the name of its namespace
  void add(const std::string& actor, const actors::namespace_traffic& counters);

  /// Ends an interval, and forgets the actors that were not added in it.
  /// Namespaces beyond the limit are summed under the empty name.
  traffic_list finish(int64_t interval_ms);

private:
  struct last_counters {
    uint64_t published = 0;
    uint64_t delivered = 0;
    uint64_t failures = 0;
    uint64_t interval = 0;
  };

  std::unordered_map<std::string, last_counters> actors_;
  uint64_t interval_ = 0;
  std::map<std::string, actors::namespace_traffic> sums_;
};

struct history_sample {
  int64_t time_s = 0;
  traffic_list traffic; ///< A namespace may be in it once for each node.
  uint64_t free_bytes = 0;
  uint64_t nodes = 1; ///< This one, and the members that it is connected to.
};

/// Threads: any.
class node_history {
public:
  void add(history_sample sample);

  /// Returns the samples, each with one sum as its traffic.
  /// @param space empty for all namespaces
  std::vector<history_sample> samples(std::string_view space) const;

  /// The latest traffic of this node alone.
  void set_own(traffic_list traffic);
  traffic_list own() const;

private:
  mutable std::mutex mutex_;
  std::deque<history_sample> samples_;
  traffic_list own_;
};

/// Fills the history until the node stops.
task<> record_history(bus& on, std::shared_ptr<node_history> history,
                      std::function<int64_t()> wall_ms);

} // namespace eventd::runtime
