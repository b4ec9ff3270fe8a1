// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <array>

#include "actors/base/protocol/queues.hpp"

namespace eventd::actors {

/// Turns the counters of a queue into rates. It needs no timer: it notes the
/// counters at the start of each second in which the queue runs anyway. Pure.
class traffic_meter {
public:
  struct totals {
    uint64_t end = 0; ///< Of the log.
    uint64_t delivered = 0;
    uint64_t acked = 0;

    bool operator==(const totals&) const = default;
  };

  explicit traffic_meter(int64_t now_ms, uint64_t end = 0)
    : first_end_(end), last_{end}, active_ms_(now_ms) {
    samples_.fill({now_ms, last_});
  }

  /// Call it after each change.
  void note(int64_t now_ms, const totals& now) {
    if (now_ms >= samples_.back().at_ms + sample_ms) {
      active_ms_ = last_active_ms();
      std::shift_left(samples_.begin(), samples_.end(), 1);
      samples_.back() = {now_ms, last_};
    }
    last_ = now;
  }

  void add_to(queue_report& report, int64_t now_ms) const {
    report.published = last_.end - first_end_;
    report.idle_ms = now_ms - last_active_ms();
    const auto* first = std::ranges::upper_bound(
      samples_, now_ms - window_ms - sample_ms, {}, &sample::at_ms);
    if (first == samples_.end())
      return;
    auto span_ms
      = static_cast<uint64_t>(std::max(now_ms - first->at_ms, window_ms));
    // A delivery that never reaches its client is subtracted again.
    auto rate = [span_ms](uint64_t from, uint64_t to) {
      return (to - std::min(from, to)) * 1'000'000 / span_ms;
    };
    report.publish_rate = rate(first->before.end, last_.end);
    report.deliver_rate = rate(first->before.delivered, last_.delivered);
    report.ack_rate = rate(first->before.acked, last_.acked);
  }

private:
  static constexpr int64_t sample_ms = 1'000;
  static constexpr int64_t window_ms = 5'000; ///< As in RabbitMQ.

  struct sample {
    int64_t at_ms = 0;
    totals before;
  };

  int64_t last_active_ms() const {
    return last_ == samples_.back().before ? active_ms_ : samples_.back().at_ms;
  }

  uint64_t first_end_;
  totals last_;
  int64_t active_ms_;
  std::array<sample, window_ms / sample_ms + 1> samples_; ///< The oldest first.
};

} // namespace eventd::actors
