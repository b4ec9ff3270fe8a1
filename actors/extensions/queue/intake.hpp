// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <vector>

#include "actors/extensions/queue/queue_core.hpp"

namespace eventd::actors {

/// Decides which published messages a queue takes. It counts those that are on
/// their way into the log, which the core does not know yet. Pure.
class intake {
public:
  /// The messages of one publish that are to be stored.
  struct arrival {
    std::vector<event_batch> events = {};
    std::vector<bool> is_surplus = {}; ///< See `queue_core::add`.
    uint64_t count = 0;                ///< Without the surplus.
    uint64_t bytes = 0;
    queue_answer answer = {};
  };

  explicit intake(queue_core& core) : core_(core) {}

  uint64_t arriving() const { return count_; }

  /// One call of `finish` must follow.
  arrival admit(std::vector<event_batch> events, const queue_rules& rules,
                bool lacks_memory, int64_t now_ms, bool is_held = false) {
    const auto* levels = core_.line().levels();
    auto keeps_surplus = !lacks_memory && rules.dead_letter_exchange
                         && rules.overflow == queue_overflow::reject_to_exchange
                         && core_.has_room()
                         && (!levels || levels->takes_holes());
    arrival made{.answer = {.lacks_memory = lacks_memory}};
    made.events.reserve(events.size());
    for (size_t i = 0; i < events.size(); ++i) {
      auto bytes = rules.bytes_max ? events[i][0].data().size() : 0;
      auto fits = !lacks_memory
                  && core_.admits(count_ + made.count + 1,
                                  bytes_ + made.bytes + bytes, is_held);
      if (fits) {
        ++made.count;
        made.bytes += bytes;
      } else {
        made.answer.refused.push_back(i);
        core_.note_refusal(lacks_memory
                             ? "a message was refused for lack of memory"
                             : "a message was refused at the length limit",
                           now_ms);
      }
      if (fits || keeps_surplus) {
        made.events.push_back(std::move(events[i]));
        made.is_surplus.push_back(!fits);
      }
    }
    count_ += made.count;
    bytes_ += made.bytes;
    return made;
  }

  /// Gives the core what was stored, and returns the answer to the publish.
  result<queue_answer> finish(arrival x, const result<append_result>& stored,
                              int64_t now_ms) {
    count_ -= x.count;
    bytes_ -= x.bytes;
    if (!stored)
      return stored.error();
    // Of a repeated publish, only the log knows which messages are new.
    for (size_t i = 0; stored->duplicates == 0 && i < x.events.size(); ++i) {
      x.events[i].first_offset = stored->first + i;
      x.events[i].stored_at = log_time{static_cast<uint64_t>(now_ms)};
      core_.add(std::move(x.events[i]), x.is_surplus[i]);
    }
    core_.grow(stored->first.value + stored->stored);
    return std::move(x.answer);
  }

private:
  queue_core& core_;
  uint64_t count_ = 0;
  uint64_t bytes_ = 0;
};

} // namespace eventd::actors
