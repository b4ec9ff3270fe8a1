// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "storage/model/backoff.hpp"
#include "storage/model/units.hpp"

namespace eventd::actors {

/// The delay before a damaged event is read again. It may have been repaired.
inline constexpr int64_t damaged_ms = 30'000;

/// The delay before retrying an attempt that could not be made.
inline constexpr int64_t put_back_ms = 500;

/// An exponential backoff that doubles from 0.1 s to 5 s.
struct error_backoff {
  int64_t not_before_ms = 0;
  uint32_t failures = 0;

  void on_failure(int64_t now_ms) {
    not_before_ms = now_ms + backoff<int64_t>(100, 5'000, failures++);
  }
  void on_success() { *this = {}; }
};

/// When a subscription stores its cursor. One ordinary and one urgent commit
/// may be under way. Versions are those of `delivery_window`.
class commit_schedule {
public:
  uint64_t durable() const { return durable_; }
  void begin_at(uint64_t durable) { durable_ = durable; }

  /// Thousands of waiting events make a cursor large, so it is written less
  /// often, unless somebody waits for it.
  int64_t due_ms(bool is_awaited, bool has_only_retried) const {
    if (is_awaited || sent_bytes_ <= usual_cursor_bytes_max)
      return backoff_.not_before_ms;
    auto pace = has_only_retried ? bytes_a_ms_for_retries : bytes_a_ms;
    return std::max(backoff_.not_before_ms,
                    sent_ms_ + static_cast<int64_t>(sent_bytes_ / pace));
  }

  bool has_sent(uint64_t urgent_version) const {
    return urgent_version <= std::max(durable_, urgent_sent_);
  }
  /// Whether to commit urgently. An ordinary commit is up to two intervals old,
  /// so after a crash a fast subscriber would get many thousands of duplicates.
  bool is_far_behind(uint64_t version) const {
    return version >= durable_ + unstored_changes_max;
  }
  /// An urgent commit does not wait for an ordinary one.
  bool may_send(bool urgent) const {
    return !has_urgent_ && (urgent || !has_ordinary_);
  }

  void on_sent(bool urgent, uint64_t version, size_t bytes, int64_t now_ms) {
    (urgent ? has_urgent_ : has_ordinary_) = true;
    if (urgent)
      urgent_sent_ = version;
    sent_ms_ = now_ms;
    sent_bytes_ = bytes;
  }
  void on_stored(bool urgent, uint64_t version) {
    (urgent ? has_urgent_ : has_ordinary_) = false;
    backoff_.on_success();
    durable_ = std::max(durable_, version);
  }
  void on_failed(bool urgent, int64_t now_ms) {
    (urgent ? has_urgent_ : has_ordinary_) = false;
    urgent_sent_ = durable_;
    backoff_.on_failure(now_ms);
    sent_bytes_ = 0;
  }

private:
  static constexpr uint64_t unstored_changes_max = 1'000;
  static constexpr size_t usual_cursor_bytes_max = 4'096;
  static constexpr size_t bytes_a_ms = 200;
  static constexpr size_t bytes_a_ms_for_retries = 10;

  bool has_ordinary_ = false;
  bool has_urgent_ = false;
  uint64_t durable_ = 0;
  uint64_t urgent_sent_ = 0;
  int64_t sent_ms_ = 0; ///< When the last cursor was sent, and its size.
  size_t sent_bytes_ = 0;
  error_backoff backoff_;
};

/// When a subscription reports: at once if its condition has changed, and
/// otherwise at most once a second.
class report_schedule {
public:
  /// Whether it is ready, and why it is paused: a literal.
  using condition = std::pair<bool, std::string_view>;

  void on_change() { has_changed_ = true; }

  /// Returns when to report, or to ask again. None: after the next change.
  std::optional<int64_t> due_ms(condition current, int64_t now_ms) const {
    if (!has_changed_ && now_ms < again_ms_.value_or(INT64_MAX))
      return again_ms_;
    return current == reported_ ? reported_ms_ + interval_ms : now_ms;
  }

  /// @param again_ms when the report becomes outdated, even if nothing happens
  void on_report(condition current, int64_t now_ms,
                 std::optional<int64_t> again_ms) {
    has_changed_ = false;
    reported_ = current;
    reported_ms_ = now_ms;
    again_ms_ = again_ms;
  }

private:
  static constexpr int64_t interval_ms = 1'000;

  bool has_changed_ = true;
  std::optional<condition> reported_;
  int64_t reported_ms_ = 0;
  std::optional<int64_t> again_ms_;
};

/// The first event that is known to be damaged, and when to read it again. The
/// events before it are still delivered.
class known_damage {
public:
  const std::optional<log_offset>& offset() const { return offset_; }
  int64_t look_ms() const { return look_ms_; }
  /// Whether reading has come to the damage, or the cursor itself is damaged.
  bool has_stopped() const { return has_stopped_; }
  /// Returns false if it had stopped already.
  bool stop() { return !std::exchange(has_stopped_, true); }
  void put_off(int64_t now_ms) { look_ms_ = now_ms + damaged_ms; }

  /// A read that began at `from` has met the damage.
  void note(log_offset offset, log_offset from, int64_t now_ms) {
    offset_ = std::max(offset, from);
    has_stopped_ = has_stopped_ || offset_ == from;
    put_off(now_ms);
  }

  /// Shortens a read to end before the damage. Returns false if it must wait.
  bool admit(log_offset from, uint32_t& events_max, int64_t now_ms) const {
    if (!offset_ || from >= *offset_)
      return !offset_ || now_ms >= look_ms_;
    events_max
      = static_cast<uint32_t>(std::min<uint64_t>(events_max, *offset_ - from));
    return true;
  }

private:
  std::optional<log_offset> offset_;
  int64_t look_ms_ = 0;
  bool has_stopped_ = false;
};

} // namespace eventd::actors
