// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <chrono>
#include <string>
#include <string_view>

#include "storage/model/error.hpp"

namespace eventd::replay {

struct retry_options {
  /// For an event that fails while its target is up.
  int attempts_max = 6;
  std::chrono::milliseconds pause_first{100}; ///< Doubles with each attempt.
  std::chrono::milliseconds pause_max{5'000};
  /// A longer outage stops the replay, which keeps its place.
  std::chrono::milliseconds outage_max = std::chrono::minutes{15};
};

/// Whether the status says that a server is away, busy or full. That is no
/// fault of the event.
constexpr bool is_outage(unsigned status) {
  return status == 429 || status == 502 || status == 503 || status == 504
         || status == 507;
}

/// Whether Knative's data plane specification tries this status again.
constexpr bool is_retriable(unsigned status) {
  return status == 404 || status == 408 || status == 409 || status == 429
         || status >= 500;
}

/// Returns the pause after attempt number `attempt`, from 0. A `Retry-After` in
/// seconds counts if it is longer, up to a minute.
std::chrono::milliseconds pause_after(const retry_options& how, int attempt,
                                      std::string_view retry_after);

/// The attempts of one request that have found their server down.
struct outage {
  int attempts = 0;
  std::chrono::steady_clock::time_point since = {};
};

/// Waits for one server, and says so on stderr every ten seconds. Threads: any.
class waiter {
public:
  /// @param subject such as "the sink"
  waiter(std::string subject, const retry_options& how)
    : subject_(std::move(subject)), how_(how) {}

  /// Sleeps until the next attempt is due.
  /// @errors `why` if waiting cannot help; `ec::unreachable` after
  ///   `outage_max`; `ec::shutting_down` after a signal or `cancel`
  result<void> wait(outage& so_far, const failure& why,
                    std::string_view retry_after = {});

  /// Sleeps in silence. @errors `ec::shutting_down`, as above
  result<void> pause(std::chrono::milliseconds length) const;

  void cancel() { is_cancelled_ = true; }

private:
  std::string subject_;
  retry_options how_;
  std::atomic<bool> is_cancelled_ = false;
  std::atomic<std::chrono::steady_clock::time_point> next_notice_;
};

inline failure interruption() {
  return {ec::shutting_down, "interrupted"};
}

} // namespace eventd::replay
