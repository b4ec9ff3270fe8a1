// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/failed_events.hpp"

#include <algorithm>
#include <ranges>

#include "actors/subscription/dead_letter.hpp"

namespace eventd::actors {

namespace {

/// Returns the marks of the failed events that have the request's offsets.
auto selected_marks(const source_position& position,
                    const inquiry_request& request) {
  // A mark has 48 bits for an offset.
  static constexpr uint64_t offset_max = (uint64_t{1} << 48U) - 1;
  auto bound = [&position](uint64_t offset) {
    return position.parked().lower_bound(
      failed_mark(std::min(offset, offset_max)));
  };
  return std::ranges::subrange{bound(request.first),
                               bound(std::max(request.first, request.end))}
         | std::views::filter(
           [](const auto& mark) { return is_failed_mark(mark.first); });
}

/// The changes may be as large as the position. They must not go into a channel
/// with its next events, and forgotten events must leave the stored whole.
void advance_whole(source_position& position, const source_marks& changes) {
  if (changes.empty())
    return;
  position.advance(changes);
  position.require_whole();
}

} // namespace

failed_event item_of(const outgoing_event& event) {
  auto item = *event.trouble;
  name_event(item, event.record[0]);
  return item;
}

void keep_failed(source_position& position, const outgoing_event& event) {
  source_marks changes;
  if (!event.mark.empty())
    changes[event.mark] = "";
  event.trouble->is_retrying = false;
  changes[failed_mark(event.trouble->offset)] = failed_value(event);
  position.advance(changes);
}

inquiry_answer list_failed(const source_position& position,
                           const inquiry_request& request) {
  inquiry_answer answer;
  answer.total = position.failed();
  auto limit = std::min<uint64_t>(request.limit, inquiry_events_max);
  for (const auto& [mark, value] : selected_marks(position, request)) {
    if (answer.events.size() == limit)
      break;
    if (auto event = stored_event(mark, value))
      answer.events.push_back(item_of(*event));
  }
  return answer;
}

resent_events resend_failed(source_position& position,
                            const inquiry_request& request) {
  resent_events resent;
  source_marks changes;
  for (const auto& [mark, value] : selected_marks(position, request)) {
    auto event = stored_event(mark, value);
    if (!event)
      continue;
    auto& trouble = *event->trouble;
    if (request.verb == inquiry_verb::retry_period
        && (trouble.at_ms < request.since_ms
            || trouble.at_ms > request.until_ms))
      continue;
    ++resent.selected;
    if (std::exchange(trouble.is_retrying, true))
      continue;
    changes[mark] = failed_value(*event);
    resent.events.push_back(std::move(*event));
  }
  advance_whole(position, changes);
  return resent;
}

size_t forget_failed(source_position& position,
                     const inquiry_request& request) {
  source_marks changes;
  for (const auto& mark : selected_marks(position, request))
    changes[mark.first] = "";
  advance_whole(position, changes);
  return changes.size();
}

std::set<std::string> erase_stored(source_position& position,
                                   event_selector& selector, bool is_dry_run) {
  std::set<std::string> marks;
  source_marks changes;
  for (const auto& [mark, value] : position.parked())
    if (auto event = stored_event(mark, value);
        event && selector.selects(event->record[0], std::nullopt)) {
      marks.insert(mark);
      changes[mark] = "";
    }
  if (!is_dry_run)
    advance_whole(position, changes);
  return marks;
}

} // namespace eventd::actors
