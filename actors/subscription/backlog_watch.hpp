// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>

#include "actors/base/protocol/backlog.hpp"
#include "actors/subscription/delivery_window.hpp"

namespace eventd::actors {

/// An event that has waited this long is late, whatever the reason.
inline constexpr int64_t late_event_ms = 10'000;

/// How long a loss, or an error of the filter, counts as recent.
inline constexpr int64_t recent_trouble_ms = 300'000;

/// Values of `backlog::loss`.
inline constexpr std::string_view loss_by_retention = "retention has removed";
inline constexpr std::string_view loss_by_expiry
  = "retention has removed failed";
inline constexpr std::string_view loss_by_new_start
  = "the channel was reset, and has lost";

/// Finds out why the oldest event of a subscription or source waits. It keeps
/// what the window does not know. Pure. Threads: one.
class backlog_watch {
public:
  /// What the subscription knows at one moment.
  struct facts {
    const delivery_window& window;
    const subscription_spec& spec;
    log_offset end;
    int64_t now_ms = 0;
    int64_t wall_ms = 0;
    int64_t lost_ms = 0;         ///< Wall time.
    bool is_damaged = false;     ///< The oldest event cannot be read.
    std::string_view last_error; ///< Of the oldest event, if it has one.
    /// Names the oldest event, if its offset would mean nothing to a user.
    std::string_view event_id = {};
    const char* target = "the subscriber";
    log_offset offset = window.low(); ///< Of the event to describe.
  };

  /// Call it if an attempt could not be made, and so does not count.
  void on_obstacle(delivery_leg leg, const failure& why, bool is_to_group,
                   int64_t now_ms);
  /// Call it if an attempt was made.
  void on_outcome(delivery_leg leg);
  void on_filter_error(int64_t now_ms) { filter_error_ms_ = now_ms; }
  /// @param cause a literal
  void on_loss(uint64_t events, std::string_view cause) {
    lost_ += events;
    loss_ = cause;
  }

  void on_error(std::string text) { last_error_ = std::move(text); }
  void on_private_error() { has_private_errors_ = true; }
  /// The last error may be about an erased event, or quote it.
  void on_erased(bool has_failed) {
    if (has_failed || has_private_errors_)
      last_error_.clear();
  }
  const std::string& last_error() const { return last_error_; }

  /// Whether nothing gets through to the subscriber for now.
  bool is_stopped(int64_t now_ms) const;

  backlog describe(const facts& state) const;

  /// Returns when `told` becomes outdated if nothing else happens.
  std::optional<int64_t> next_change_ms(const backlog& told, int64_t now_ms,
                                        int64_t wall_ms) const;

  /// The oldest event, and the wall time at which it was stored.
  struct dated_event {
    log_offset offset;
    int64_t stored_ms = 0;
    bool is_guessed = false;
  };
  std::optional<dated_event> oldest;

private:
  struct obstacle {
    wait_reason reason = wait_reason::none;
    std::string detail;
    int64_t until_ms = 0;

    bool stops_all() const;
  };

  const obstacle* obstacle_of(delivery_leg leg, int64_t now_ms) const;
  void find_reason(const facts& state, backlog& report) const;

  std::array<obstacle, 3> obstacles_; ///< By leg.
  std::optional<int64_t> filter_error_ms_;
  uint64_t lost_ = 0;
  std::string_view loss_;
  std::string last_error_;
  bool has_private_errors_ = false;
};

/// Returns the event that a status describes: the oldest one, but a postponed
/// event must not hide that newer ones wait.
log_offset oldest_to_report(const delivery_window& window, log_offset end,
                            int64_t now_ms);

} // namespace eventd::actors
