// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/replay/waiter.hpp"

#include <algorithm>
#include <thread>

#include "storage/model/backoff.hpp"
#include "storage/model/words.hpp"
#include "tools/client/command_line.hpp"
#include "tools/replay/progress.hpp"

namespace eventd::replay {

using std::chrono::milliseconds;

milliseconds pause_after(const retry_options& how, int attempt,
                         std::string_view retry_after) {
  constexpr uint64_t asked_s_max = 60;
  std::chrono::seconds asked{
    std::min(parse_number(retry_after).value_or(0), asked_s_max)};
  return std::max<milliseconds>(asked, backoff(how.pause_first, how.pause_max,
                                               static_cast<uint64_t>(attempt)));
}

result<void> waiter::wait(outage& so_far, const failure& why,
                          std::string_view retry_after) {
  constexpr std::chrono::seconds notice_interval{10};
  if (tools::interrupted())
    return interruption();
  if (!is_retryable(why) || why.reason == "BadCertificate")
    return why;
  auto now = std::chrono::steady_clock::now();
  if (so_far.attempts == 0)
    so_far.since = now;
  auto left = how_.outage_max
              - std::chrono::duration_cast<milliseconds>(now - so_far.since);
  if (left.count() <= 0)
    return failure{ec::unreachable, why.detail + "; --max-wait has run out",
                   because{"OutageTooLong"}};
  if (auto due = next_notice_.load();
      now >= due
      && next_notice_.compare_exchange_strong(due, now + notice_interval))
    say("waiting for " + subject_ + ", for up to "
        + short_duration(left.count()) + ": " + why.detail);
  return pause(
    std::min(left, pause_after(how_, so_far.attempts++, retry_after)));
}

result<void> waiter::pause(milliseconds length) const {
  constexpr milliseconds slice{100};
  for (; !is_cancelled_ && !tools::interrupted(); length -= slice) {
    if (length.count() <= 0)
      return {};
    std::this_thread::sleep_for(std::min(length, slice));
  }
  return interruption();
}

} // namespace eventd::replay
