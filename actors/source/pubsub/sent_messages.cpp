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
/// When the newest message was published.
constexpr std::string_view published_mark = "published";
/// How many ms older each message is. An older eventd does not write this mark.
constexpr std::string_view ages_mark = "ages";

int64_t marked_ms(std::string_view text) {
  return static_cast<int64_t>(parse_number(text).value_or(0));
}

} // namespace

sent_messages::sent_messages(const source_marks& marks) {
  auto newest_ms = marked_ms(mark_value(marks, published_mark));
  auto ages = mark_value(marks, ages_mark);
  for (auto ids = mark_value(marks, messages_mark); !ids.empty();)
    all_.push_back(
      {std::string{take_word(ids)}, newest_ms - marked_ms(take_word(ages))});
}

source_marks sent_messages::marks() const {
  int64_t newest_ms = 0;
  for (const auto& sent : all_)
    newest_ms = std::max(newest_ms, sent.published_ms);
  std::string ids;
  std::string ages;
  for (const auto& sent : all_) {
    const auto* space = ids.empty() ? "" : " ";
    ids.append(space).append(sent.id);
    ages.append(space).append(std::to_string(newest_ms - sent.published_ms));
  }
  source_marks values;
  values.emplace(messages_mark, std::move(ids));
  if (newest_ms > 0) {
    values.emplace(published_mark, std::to_string(newest_ms));
    values.emplace(ages_mark, std::move(ages));
  }
  return values;
}

bool sent_messages::comes_again(const pulled_message& pulled) {
  auto found = std::ranges::find(all_, pulled.event.id, &message::id);
  if (found == all_.end())
    return false;
  // Ids are unique only within a topic, so a new topic can use them again.
  if (found->published_ms > 0 && pulled.published_ms > found->published_ms) {
    all_.erase(found);
    return false;
  }
  found->state = phase::acknowledging;
  return true;
}

void sent_messages::add(const pulled_message& pulled) {
  if (all_.size() >= count_max)
    all_.pop_front();
  all_.push_back({pulled.event.id, pulled.published_ms, phase::acknowledging});
}

void sent_messages::remove(const std::string& id) {
  std::erase_if(all_, [&](const message& x) { return x.id == id; });
}

void sent_messages::end_acknowledgement(bool is_certain) {
  for (auto& x : all_)
    if (x.state == phase::acknowledging)
      x.state = is_certain ? phase::acknowledged : phase::unacknowledged;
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
