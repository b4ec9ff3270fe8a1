// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>

#include "actors/source/plan.hpp"
#include "actors/source/pubsub/pulled_message.hpp"

namespace eventd::actors {

/// Remembers the messages whose events are stored, for as long as Pub/Sub may
/// send them again because their acknowledgement did not arrive. Pure.
class sent_messages {
public:
  /// Beyond this, the oldest are forgotten, and may be sent twice.
  static constexpr size_t count_max = 500;
  /// Pub/Sub redelivers a message after a minute. This leaves a wide margin.
  static constexpr int64_t remembered_ms = 10 * 60'000;

  explicit sent_messages(const source_marks& marks);

  bool empty() const { return all_.empty(); }
  source_marks marks() const;

  /// Returns true if the event of this message is stored already. The next
  /// acknowledgement then covers it.
  bool comes_again(const pulled_message& pulled);
  /// Records a message whose event is being stored. The next acknowledgement
  /// covers it.
  void add(const pulled_message& pulled);
  void remove(const std::string& id);
  /// @param is_certain Pub/Sub got the acknowledgement before the deadline
  void end_acknowledgement(bool is_certain);
  /// Forgets the messages that Pub/Sub will not send again.
  void forget_old(int64_t now_ms);

private:
  enum class phase : uint8_t { unacknowledged, acknowledging, acknowledged };

  struct message {
    std::string id;
    int64_t published_ms = 0; ///< At the latest. 0 if unknown.
    phase state = phase::unacknowledged;
    std::optional<int64_t> since_ms = {}; ///< `forget_old` sets it.
  };

  std::deque<message> all_;
};

} // namespace eventd::actors
