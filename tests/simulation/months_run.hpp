// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "tests/simulation/months_subscriber.hpp"

namespace eventd::tests {

/// Lets a cluster live through months, with the settings of a real node. Its
/// life is a series of episodes. Each has a fault, and then leaps to moments
/// just before or after an event or an id is due to go.
class months_run {
public:
  explicit months_run(uint64_t seed);

  /// Ends early if a check has failed.
  void live();

  full_cluster cluster;
  months_user user{cluster};
  months_subscriber subscriber{cluster, user};

private:
  template <class T>
  T any_of(std::initializer_list<T> choices) {
    return choices.begin()[cluster.roll(choices.size())];
  }
  bool one_in(uint64_t cases) { return cluster.roll(cases) == 0; }
  channel_model& any_channel();

  // -- what users do
  void publish_some();
  void repeat_some();
  void visit_limit(channel_model& channel);
  void inspect_all();

  // -- what operators do
  void stop_all();
  void recover();
  bool is_whole();
  void hand_over(size_t node);

  // -- episodes
  void quiet_weeks();
  void nightly_restarts();
  void frequent_restarts();
  void long_downtime();
  void crash_in_publish();
  void absent_node();
  void lost_index();
  void stale_index();
  void wrong_clock();
  void lagging_log_time();
  void small_packets();

  std::vector<std::string> index_folders_; ///< By node.
};

} // namespace eventd::tests
