// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/protocol/backlog.hpp"

#include <algorithm>
#include <array>

namespace eventd::actors {

wait_words words_of(wait_reason x) {
  constexpr auto all = std::to_array<wait_words>({
    {"", ""},
    {"InLine", "Behind"},
    {"RateLimit", "Behind: rate limit"},
    {"MembersBusy", "Behind: members are busy"},
    {"Retrying", ""},
    {"SubscriberDown", ""},
    {"RetryAfter", ""},
    {"NoMembers", "Waiting: no members"},
    {"ServiceDown", ""},
    {"QuotaExceeded", ""},
    {"ReplyFails", ""},
    {"DeadLetterSinkFails", "Waiting: dead letter sink fails"},
    {"Paused", "Paused"},
    {"Damaged", "Waiting: damaged event"},
    {"Unavailable", ""},
  });
  return all[std::min(static_cast<size_t>(x), all.size() - 1)];
}

} // namespace eventd::actors
