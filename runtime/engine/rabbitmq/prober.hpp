// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <set>

#include "runtime/engine/rabbitmq/connection.hpp"

namespace eventd::runtime::engine::rabbitmq {

/// Finds out whether the server lets us publish. It tells of rights and alarms
/// only in answer to a message. So this sends some that reach no queue.
/// Threads: one. Blocking: as `connection`.
class prober {
public:
  prober(const actors::engine_access& access, const driver_wiring& wiring)
    : link_(access, wiring) {}

  /// Call it every few seconds, which also serves as the heartbeat.
  /// @param doubts_right probes again, although an earlier probe has succeeded
  result<void> check(const actors::topic_plan& plan, bool doubts_right);

private:
  result<void> probe(const actors::topic_plan& plan, bool is_valid);

  connection link_;
  clock::time_point alarm_due_; ///< When to look for an alarm again.
  /// The exchanges and routing keys that this connection may publish to.
  std::set<std::pair<std::string, std::string>> allowed_;
};

} // namespace eventd::runtime::engine::rabbitmq
