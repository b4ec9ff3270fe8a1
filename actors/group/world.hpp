// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <string>

#include "actors/base/budgets/node_memory.hpp"
#include "actors/base/host/host_request.hpp"
#include "actors/base/protocol/groups.hpp"
#include "actors/group/roster_rows.hpp"

namespace eventd::actors {

template <class T>
using answer_to_group = std::function<void(result<T>)>;

/// Answers one `group_request`. It is called once.
using group_reply = answer_to_group<group_answer>;

/// What the parts of a GROUP need from the node. Tests implement it without an
/// actor. No function calls `then` before it has returned.
class group_world {
public:
  virtual ~group_world() = default;

  virtual int64_t now_ms() = 0; ///< Never goes back.
  virtual int64_t wall_ms() = 0;

  /// Asks for a `tick` of all parts at this time or earlier. After each tick, a
  /// part must ask again for the ticks that it still needs.
  virtual void wake_at(int64_t at_ms) = 0;

  virtual uint64_t node() = 0; ///< The number of this node.

  virtual byte_budget& pool(memory_pool which) = 0;

  /// Whether all nodes can read the slots of `roster_rows`.
  virtual bool may_use_slots() = 0;

  /// Writes the rows in one entry of the log.
  virtual void store(group_rows rows, answer_to_group<void> then) = 0;

  virtual void post_event(delivery_request what,
                          answer_to_group<delivery_outcome> then) = 0;
  virtual void post_call(const std::string& token, http_call what,
                         answer_to_group<http_reply> then) = 0;
  virtual void stop_call(const std::string& token) = 0;

  virtual void warn(const std::string& line) = 0;

  /// Returns whether the time has come. If not, it asks for a tick at that
  /// time.
  bool is_due(int64_t at_ms, int64_t now) {
    if (at_ms > now)
      wake_at(at_ms);
    return at_ms <= now;
  }
};

} // namespace eventd::actors
