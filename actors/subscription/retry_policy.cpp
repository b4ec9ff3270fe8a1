// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/subscription/retry_policy.hpp"

#include <algorithm>

#include "actors/base/protocol/group_hints.hpp"
#include "actors/kind/delivery.hpp"
#include "storage/model/assert.hpp"
#include "storage/model/backoff.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

namespace {

constexpr int64_t first_delay_ms = 500;
constexpr int64_t last_delay_ms = 30'000;

/// Moves a delay by at most 10 % either way.
int64_t jittered(int64_t delay_ms, uint32_t chance_permille) {
  auto chance = static_cast<int64_t>(std::min(chance_permille, 1000u));
  return delay_ms + delay_ms * (chance - 500) / 5'000;
}

/// The default schedule, moved by chance: 500 +- 10 %, 1000 +- 10 %, and so on.
int64_t jittered_delay_ms(uint64_t n, uint32_t chance_permille) {
  return jittered(default_delay_ms(n), chance_permille);
}

/// The profile has a schedule of its own, and bounds that of the user.
int64_t webhook_pause_ms(const delivery_policy& policy,
                         const failed_attempt& attempt) {
  if (policy.backoff || policy.backoff_delay_ms)
    return std::min(
      backoff_delay_ms(policy, attempt.attempts),
      std::max(webhook_longest_pause_ms, backoff_delay_ms(policy, 1)));
  return jittered(backoff(webhook_first_pause_ms, webhook_longest_pause_ms,
                          uint64_t{attempt.attempts} - 1),
                  attempt.chance_permille);
}

/// The pause before one of the retries that the policy asks for. Chance moves
/// only a schedule that the user did not choose.
int64_t pause_ms(const delivery_policy& policy, const failed_attempt& attempt) {
  if (policy.is_for_webhook && attempt.leg != delivery_leg::dead_letter)
    return webhook_pause_ms(policy, attempt);
  if (policy.backoff || policy.backoff_delay_ms)
    return backoff_delay_ms(policy, attempt.attempts);
  return jittered_delay_ms(attempt.attempts, attempt.chance_permille);
}

next_move retry_in(int64_t delay_ms, const delivery_policy& policy,
                   const failed_attempt& attempt) {
  if (auto ms = postponement_ms(policy, attempt.status, attempt.retry_after_ms))
    return {next_move::kind::retry, ms};
  auto asked = asked_pause_ms(policy, attempt.status, attempt.retry_after_ms);
  return {next_move::kind::retry, std::max(delay_ms, asked)};
}

/// The sink is the last place an event can go, so it is tried for ever.
next_move after_sink_failure(const delivery_policy& policy,
                             const failed_attempt& attempt) {
  auto retries = policy.retry.value_or(0);
  auto delay = attempt.attempts <= retries
                 ? pause_ms(policy, attempt)
                 : jittered_delay_ms(attempt.attempts - retries,
                                     attempt.chance_permille);
  return retry_in(delay, policy, attempt);
}

} // namespace

verdict classify(int32_t status) {
  if (status >= 200 && status <= 299)
    return verdict::delivered;
  if (status == 404 || status == 408 || status == 409 || status == 429)
    return verdict::retriable;
  if (status >= 100 && status <= 499)
    return verdict::final;
  return verdict::retriable;
}

verdict classify(const delivery_policy& policy, const failed_attempt& attempt) {
  if (attempt.may_be_outage)
    return verdict::retriable;
  auto usual = classify(attempt.status);
  auto is_from_partner = policy.is_for_webhook
                         && attempt.leg == delivery_leg::subscriber
                         && attempt.reason != attempt_reason::transform
                         && attempt.reason != attempt_reason::loop;
  return is_from_partner && usual == verdict::final
             && !asks_to_stop(attempt.status)
           ? verdict::retriable
           : usual;
}

bool refuses_event(int32_t status) {
  return status >= 300 && status <= 500 && status != 408 && status != 429;
}

bool blames_event(int32_t status) {
  return refuses_event(status) && status != 401 && status != 500;
}

int64_t default_delay_ms(uint64_t n) {
  EVENTD_ASSERT(n > 0);
  return backoff(first_delay_ms, last_delay_ms, n - 1);
}

int64_t backoff_delay_ms(const delivery_policy& policy, uint64_t n) {
  EVENTD_ASSERT(n > 0);
  auto is_linear = policy.backoff == backoff_policy::linear;
  if (!policy.backoff_delay_ms && !is_linear)
    return default_delay_ms(n);
  auto max = static_cast<uint64_t>(limits::backoff_ms_max);
  auto delay = static_cast<uint64_t>(
    std::clamp<int64_t>(policy.backoff_delay_ms.value_or(first_delay_ms), 0,
                        limits::backoff_ms_max));
  if (delay == 0)
    return 0;
  if (is_linear)
    return static_cast<int64_t>(n > max / delay ? max : delay * n);
  // Knative's exponential schedule begins with twice the delay.
  return static_cast<int64_t>(backoff(delay, max, policy.backoff ? n : n - 1));
}

int64_t asked_pause_ms(const delivery_policy& policy, int32_t status,
                       std::optional<int64_t> retry_after_ms) {
  if (!asks_for_pause(status))
    return 0;
  auto cap = policy.retry_after_max_ms.value_or(limits::retry_after_ms_max);
  return std::clamp<int64_t>(retry_after_ms.value_or(0), 0,
                             std::max<int64_t>(cap, 0));
}

int64_t postponement_ms(const delivery_policy& policy, int32_t status,
                        std::optional<int64_t> retry_after_ms) {
  if (!retry_after_ms || asks_for_pause(status)
      || classify(status) != verdict::retriable)
    return 0;
  auto cap = policy.retry_after_max_ms.value_or(limits::backoff_ms_max);
  return std::clamp<int64_t>(std::min(*retry_after_ms, cap), 0,
                             limits::backoff_ms_max);
}

next_move after_failure(const delivery_policy& policy, bool has_sink,
                        const failed_attempt& attempt) {
  auto outcome = classify(policy, attempt);
  EVENTD_ASSERT(outcome != verdict::delivered && attempt.attempts > 0);
  if (attempt.leg == delivery_leg::dead_letter)
    return after_sink_failure(policy, attempt);
  if (outcome == verdict::retriable) {
    auto is_postponed
      = postponement_ms(policy, attempt.status, attempt.retry_after_ms) > 0;
    if (!policy.retry && (!has_sink || is_postponed))
      return retry_in(
        jittered_delay_ms(attempt.attempts, attempt.chance_permille), policy,
        attempt);
    if (attempt.attempts <= policy.retry.value_or(0))
      return retry_in(pause_ms(policy, attempt), policy, attempt);
  }
  return last_resort(has_sink);
}

} // namespace eventd::actors
