// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <set>
#include <string>
#include <utility>

#include "tests/simulation/months_user.hpp"

namespace eventd::tests {

/// Subscribes to a channel with default settings. It refuses some events for
/// good, fails on others, and is down at times. None of them may be lost.
class months_subscriber final : public workload {
public:
  months_subscriber(full_cluster& cluster, months_user& user)
    : workload(cluster), user_(user) {}

  const channel_model* channel = nullptr;
  bool is_down = false;
  /// How often it has seen a failed event that only its copy had.
  size_t outlived = 0;

  void begin() override;
  void serve(size_t node, const caf::message& what,
             const full_cluster::answer_with& answer) override;
  std::string debt() const override { return {}; }

  /// Checks that each event that the log has lost was delivered, or is listed
  /// as failed.
  void inspect();

  /// Accepts all events from now on, and has the failed ones sent again. Then
  /// checks that it gets each, and that the channel keeps none.
  void repair();

private:
  int32_t status_for(const std::string& id) const;
  bool has(uint64_t offset) const;
  actors::inquiry_answer ask(const actors::inquiry_request& request);

  months_user& user_;
  bool is_repaired_ = false;
  /// A rollback gives an offset to another event, so the id counts too.
  std::set<std::pair<uint64_t, std::string>> accepted_;
};

} // namespace eventd::tests
