// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/protocol/backlog.hpp"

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
    {"Postponed", ""},
  });
  auto is_known = static_cast<size_t>(x) < all.size();
  return all[static_cast<size_t>(is_known ? x : wait_reason::unavailable)];
}

} // namespace eventd::actors
