// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>

#include "actors/base/protocol/messages.hpp"

/// Decides what follows an attempt. Pure; any thread; never blocks.
namespace eventd::actors {

/// What a status says about the attempt, as in Knative's data plane contract.
enum class verdict : uint8_t {
  delivered, ///< 2xx.
  retriable, ///< No answer, 404, 408, 409, 429, 5xx, and codes nobody knows.
  final,     ///< 1xx, 3xx and all other 4xx: the same event would fail again.
};

/// Judges an HTTP status; 0 stands for "no answer was had".
verdict classify(int32_t status);

/// The subscriber asks for no more requests: 410. CloudEvents web hook 2.2.
constexpr bool asks_to_stop(int32_t status) {
  return status == 410;
}

/// The subscriber rejects our credentials, or this event: 401 or 403.
constexpr bool is_denial(int32_t status) {
  return status == 401 || status == 403;
}

/// How long a denial is retried at most, unless the user has set a policy.
inline constexpr int64_t denial_retry_ms = 3'600'000;

/// How often an event asks again whether its target is allowed. That uses none
/// of its attempts.
inline constexpr int64_t forbidden_target_retry_ms = 5'000;

/// An event that outlives the default retention gets at least this many
/// attempts, so that a flaky subscriber can work off an old backlog.
inline constexpr uint32_t old_event_attempts_min = 5;

/// Wait of our own schedule before retry `n`: 0.5 s doubling to 30 s.
/// @pre `n` from 1
int64_t default_delay_ms(uint64_t n);

/// Wait that the policy asks for before retry `n`: with `PT2.5S` linear 2.5, 5,
/// 7.5 s; with `PT1.5S` exponential 3, 6, 12 s. A delay without a
/// `backoffPolicy` doubles from the delay itself: 1.5, 3, 6 s. Without a delay
/// linear grows by 0.5 s, and all others follow our own schedule. Saturates at
/// `limits::backoff_ms_max`.
/// @pre `n` from 1
int64_t backoff_delay_ms(const delivery_policy& policy, uint64_t n);

/// The pause that a `Retry-After` of 429 or 503 asks for, as far as the policy
/// honours it; 0 if it does not.
int64_t asked_pause_ms(const delivery_policy& policy, int32_t status,
                       std::optional<int64_t> retry_after_ms);

/// Returns how long a member has postponed one event, as far as the policy
/// allows, or 0. No other event waits for it, so it may be longer than a pause.
int64_t postponement_ms(const delivery_policy& policy, int32_t status,
                        std::optional<int64_t> retry_after_ms);

/// One attempt that did not deliver.
struct failed_attempt {
  delivery_leg leg = delivery_leg::subscriber;
  uint32_t attempts = 1; ///< Made on this leg, with this one; from 1.
  int32_t status = 0;    ///< 0: no answer was had.
  std::optional<int64_t> retry_after_ms; ///< As the answer said.
  /// 0 to 1000, drawn by the caller; moves the default schedule by at most
  /// 10 % either way (500: not at all), so that subscriptions do not march
  /// in step.
  uint32_t chance_permille = 500;
  attempt_reason reason = {};
  /// Nothing shows yet that a denial is about this event, and not about all.
  bool may_be_outage = false;
};

/// Judges the status, but the profile `webhook` retries all that a subscriber
/// answers, except 2xx and 410 (Standard Webhooks 1.0, "Delivery success and
/// failure").
verdict classify(const delivery_policy& policy, const failed_attempt& attempt);

struct next_move {
  enum class kind : uint8_t {
    retry,       ///< The same leg again, after `delay_ms`.
    dead_letter, ///< On with the dead letter leg, at once.
    give_up,     ///< No sink: record the event and go on.
  };
  kind what = kind::retry;
  int64_t delay_ms = 0;

  friend bool operator==(const next_move&, const next_move&) = default;
};

/// What follows if another attempt would not help.
constexpr next_move last_resort(bool has_sink) {
  return {has_sink ? next_move::kind::dead_letter : next_move::kind::give_up,
          0};
}

/// Decides what follows a failed attempt:
/// - neither `retry` nor a sink: a retriable outcome is retried without a
///   limit; any other is given up;
/// - a sink and no `retry`: one attempt, then the sink;
/// - `retry` N: N + 1 attempts with pauses, then the sink, or given up.
/// A postponement replaces the pause. Only `retry` limits their number.
/// The reply leg follows the same rules. The dead letter leg is never given
/// up: `retry` times with the policy's backoff, then on our own schedule.
/// @pre `attempt.status` is not a 2xx
next_move after_failure(const delivery_policy& policy, bool has_sink,
                        const failed_attempt& attempt);

/// Whether an answer may be about the event. The others say that the server is
/// away or busy.
bool refuses_event(int32_t status);

/// Whether a run of such answers says nothing against the server. One of 401 or
/// 500 more likely means that our key is wrong, or that the server is broken.
bool blames_event(int32_t status);

} // namespace eventd::actors
