// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/pubsub/sent_messages.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

/// The ids, with spaces between them.
constexpr std::string_view messages_mark = "messages";
constexpr std::string_view published_mark = "published";

} // namespace

sent_messages::sent_messages(const source_marks& marks) {
  for (auto ids = mark_value(marks, messages_mark); !ids.empty();)
    all_.push_back({std::string{take_word(ids)}});
  published_ms_ = static_cast<int64_t>(
    parse_number(mark_value(marks, published_mark)).value_or(0));
}

source_marks sent_messages::marks() const {
  std::string ids;
  for (const auto& x : all_)
    ids.append(ids.empty() ? "" : " ").append(x.id);
  source_marks made;
  made.emplace(messages_mark, std::move(ids));
  if (published_ms_ > 0)
    made.emplace(published_mark, std::to_string(published_ms_));
  return made;
}

bool sent_messages::comes_again(const pulled_message& x) {
  auto found = std::ranges::find(all_, x.event.id, &message::id);
  if (found == all_.end())
    return false;
  // Ids are unique only within a topic, so a new topic can use them again.
  if (published_ms_ > 0 && x.published_ms > published_ms_) {
    all_.clear();
    return false;
  }
  found->state = phase::acknowledging;
  return true;
}

void sent_messages::add(const pulled_message& x, int64_t now_ms) {
  if (all_.size() >= count_max)
    all_.pop_front();
  all_.push_back({x.event.id, phase::acknowledging, now_ms});
  published_ms_ = std::max(published_ms_, x.published_ms);
}

void sent_messages::end_acknowledgement(bool has_arrived) {
  for (auto& x : all_)
    if (x.state == phase::acknowledging)
      x.state = has_arrived ? phase::acknowledged : phase::unacknowledged;
}

void sent_messages::forget_old(int64_t now_ms) {
  for (auto& x : all_)
    x.since_ms = x.since_ms.value_or(now_ms);
  std::erase_if(all_, [&](const message& x) {
    return x.state == phase::acknowledged
           || now_ms > x.since_ms.value_or(now_ms) + remembered_ms;
  });
}

} // namespace eventd::actors
