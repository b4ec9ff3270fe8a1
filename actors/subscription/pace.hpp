// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <cstdint>

/// How fast one target gets requests. Pure; any thread; never blocks.
namespace eventd::actors {

/// Lets so many requests a second pass. With rate 10, one may pass at once and
/// then one every 100 ms; with rate 100, ten at once at most.
class token_bucket {
public:
  /// @param rate requests a second; 0: no limit
  void configure(uint32_t rate) {
    rate_ = rate;
    // A tenth of a second may be caught up on, and one request always.
    full_ = std::max<uint64_t>(one, uint64_t{rate} * 100);
    tokens_ = full_;
  }

  /// Whether a request may pass now.
  bool ready(int64_t now_ms) {
    refill(now_ms);
    return rate_ == 0 || tokens_ >= one;
  }

  /// Counts a request. @pre `ready(now_ms)` said yes
  void take() {
    if (rate_ != 0)
      tokens_ -= one;
  }

  /// The request that `take` has counted was not made.
  void give_back() { tokens_ = std::min(full_, tokens_ + one); }

  /// When the next request may pass. @pre `ready(now_ms)` said no
  int64_t ready_at_ms(int64_t now_ms) const {
    return now_ms + static_cast<int64_t>((one - tokens_ + rate_ - 1) / rate_);
  }

private:
  static constexpr uint64_t one = 1'000; ///< A request; a ms brings `rate_`.

  void refill(int64_t now_ms) {
    auto passed = static_cast<uint64_t>(
      std::clamp<int64_t>(now_ms - filled_ms_, 0, 1'000));
    tokens_ = std::min(full_, tokens_ + passed * rate_);
    filled_ms_ = std::max(filled_ms_, now_ms);
  }

  uint64_t rate_ = 0;
  uint64_t full_ = one;
  uint64_t tokens_ = one;
  int64_t filled_ms_ = 0;
};

/// Which of the events that are due gets a retry.
enum class retry_turn : uint8_t { longest_due, newest, least_tried };

/// How many requests a target may have at once and how soon, by how its last
/// ones ended. If they all failed, it is slowed down. Then it may be down, or
/// the events may be bad. Only a new event, a probe, can tell.
class leg_health {
public:
  /// So many failures in a row slow a target down: fewer are usual when one
  /// server behind a name restarts.
  static constexpr uint32_t failures_until_probing = 5;

  /// The pause between two retries that have no end, and between two probes.
  static constexpr int64_t pause_ms = 400;
  /// Each probe that fails is one more event that waits, so they become rare.
  static constexpr int64_t probe_pause_ms_max = 5'000;

  explicit leg_health(uint32_t window_max = 1) : window_(window_max) {}

  /// The target answered, whatever it thinks of the event. If it has taken a
  /// new event, it was never to blame, and gets its whole window back.
  void on_answer(uint32_t window_max, bool took_new_event = false) {
    *this = leg_health{probing() && took_new_event
                         ? window_max
                         : std::min(window_max, window_ * 2)};
  }

  /// No answer, or one that asks to try again later.
  /// @param is_unreachable no connection could be made
  /// @returns whether probing begins with this
  bool on_failure(int64_t now_ms = 0, bool is_unreachable = false) {
    is_unreachable_ = is_unreachable;
    takes_probes_ = !is_unreachable;
    failed_ms_ = now_ms;
    if (++failures_ < failures_until_probing)
      return false;
    window_ = 1;
    return failures_ == failures_until_probing;
  }

  /// Allows probes to a target that could not be reached a while ago.
  /// @returns when that is possible, or 0 if it is done
  int64_t look_again(int64_t now_ms) {
    takes_probes_ = now_ms >= failed_ms_ + probe_pause_ms_max;
    return takes_probes_ ? 0 : failed_ms_ + probe_pause_ms_max;
  }

  /// A probe has failed, or hangs. The first few follow each other quickly.
  void on_failed_probe(int64_t now_ms) {
    auto n = probes_++;
    probe_ms_
      = now_ms
        + (n < quick_probes ? int64_t{1} << n
                            : std::clamp(n * 10, pause_ms, probe_pause_ms_max));
  }

  /// There is no event that could be a probe now.
  void put_off_probe(int64_t now_ms) { probe_ms_ = now_ms + pause_ms; }

  /// Counts a retry of a target that is slowed down.
  /// @returns whose turn it is. What has only met an outage must not wait
  /// behind
  ///   thousands of bad events.
  retry_turn on_slow_retry(int64_t now_ms) {
    retry_ms_ = now_ms + pause_ms;
    return static_cast<retry_turn>(slow_retries_++ % 3);
  }

  bool probing() const { return failures_ >= failures_until_probing; }
  bool is_unreachable() const { return is_unreachable_; }
  bool takes_probes() const { return probing() && takes_probes_; }
  bool seems_down() const {
    return probing() && (is_unreachable_ || probes_ >= quick_probes);
  }
  int64_t failed_probes() const { return probes_; }
  int64_t probe_ms() const { return probe_ms_; }
  int64_t retry_ms() const { return retry_ms_; }

  /// Requests that may be on the wire besides a probe; at least 1.
  uint32_t window() const { return window_; }

  void limit(uint32_t window_max) { window_ = probing() ? 1 : window_max; }

private:
  static constexpr int64_t quick_probes = 8;

  uint32_t window_;
  uint64_t failures_ = 0;
  uint64_t slow_retries_ = 0;
  int64_t probes_ = 0;
  int64_t probe_ms_ = 0;
  int64_t retry_ms_ = 0;
  int64_t failed_ms_ = 0;
  bool is_unreachable_ = false;
  bool takes_probes_ = true;
};

} // namespace eventd::actors
