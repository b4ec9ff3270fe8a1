// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/subscription/cursor_history.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "storage/model/bytes.hpp"

namespace eventd::actors {

namespace {

/// A span that begins here or later encodes a setting. Older versions read it
/// as an empty span, and may drop it.
constexpr uint64_t setting_spans_from = uint64_t{1} << 48;

/// These are stored as settings of the kinds from 3 on, unless they are 0.
constexpr uint64_t first_number_kind = 3;
constexpr std::array numbers_in_spans{
  &cursor_history::unlisted, &cursor_history::filter_generation,
  &cursor_history::overtaken_end, &cursor_history::denied_ms,
  &cursor_history::failures_version};

/// `first` holds the kind and mark of a setting, and `end` its offset plus 1.
std::vector<cursor_history::span>
settings_as_spans(const cursor_history& history) {
  std::vector<cursor_history::span> spans;
  auto add = [&](uint64_t kind, cursor_history::setting value) {
    spans.push_back(
      {setting_spans_from | kind << 32U | value.mark, value.from + 1});
  };
  for (size_t i = 0; i < numbers_in_spans.size(); ++i)
    if (auto number = history.*numbers_in_spans[i]; number > 0)
      add(first_number_kind + i, {0, number});
  if (history.subscriber.mark == 0)
    return spans;
  add(0, history.subscriber);
  add(1, history.sinks);
  if (history.noted_from > 0)
    add(2, {0, history.noted_from});
  return spans;
}

void take_span(cursor_history& history, cursor_history::span span) {
  auto kind = (span.first - setting_spans_from) >> 32U;
  cursor_history::setting value{static_cast<uint32_t>(span.first),
                                span.end - 1};
  if (span.first < std::max(setting_spans_from, span.end))
    history.spans.push_back(span);
  else if (kind == 0)
    history.subscriber = value;
  else if (kind == 1)
    history.sinks = value;
  else if (kind == 2)
    history.noted_from = value.from;
  else if (kind - first_number_kind < numbers_in_spans.size())
    history.*numbers_in_spans[kind - first_number_kind] = value.from;
}

} // namespace

void cursor_history::note_targets(uint64_t subscriber_hash, uint64_t sinks_hash,
                                  uint64_t touched) {
  if (subscriber.mark == 0)
    noted_from = touched;
  auto note = [touched](setting& known, uint64_t hash) {
    auto now = static_cast<uint32_t>(hash) | 1U;
    if (auto before = std::exchange(known.mark, now);
        before != 0 && before != now)
      known.from = touched;
  };
  note(subscriber, subscriber_hash);
  note(sinks, sinks_hash);
}

void cursor_history::mark(uint64_t first, uint64_t end, event_state state) {
  if (first >= end)
    return;
  std::vector<span> merged;
  auto add = [&merged](const span& part) {
    if (part.first >= part.end || part.state == event_state::delivered)
      return;
    if (!merged.empty() && merged.back().end == part.first
        && merged.back().state == part.state)
      merged.back().end = part.end;
    else
      merged.push_back(part);
  };
  for (const auto& x : spans)
    add({x.first, std::min(x.end, first), x.state});
  add({first, end, state});
  for (const auto& x : spans)
    add({std::max(x.first, end), x.end, x.state});
  while (merged.size() > history_spans_max) {
    auto oldest
      = merged.begin() + (merged[0].state == event_state::before_start ? 1 : 0);
    *oldest = {oldest->first, (oldest + 1)->end, event_state::unknown};
    merged.erase(oldest + 1);
  }
  spans = std::move(merged);
}

std::optional<event_state> cursor_history::state_at(uint64_t offset) const {
  for (const auto& x : spans)
    if (offset >= x.first && offset < x.end)
      return x.state;
  return {};
}

void cursor_history::add_duplicate(log_offset offset) {
  auto at
    = std::ranges::lower_bound(duplicates, offset, {}, &offset_range::end);
  if (at == duplicates.end() || offset + 1 < at->first)
    at = duplicates.insert(at, {offset, offset + 1});
  *at = {std::min(at->first, offset), std::max(at->end, offset + 1)};
  if (auto next = at + 1; next != duplicates.end() && next->first == at->end) {
    at->end = next->end;
    duplicates.erase(next);
  }
  if (duplicates.size() > duplicate_ranges_max)
    duplicates.erase(duplicates.begin());
}

bool cursor_history::has_duplicate(log_offset offset) const {
  return std::ranges::any_of(duplicates, [offset](const auto& x) {
    return x.first <= offset && offset < x.end;
  });
}

void cursor_history::add_lacking(uint64_t offset) {
  lacking_from = lacking++ == 0 ? offset : std::min(lacking_from, offset);
  mark(offset, offset + 1, event_state::failed);
}

void cursor_history::on_seek(const cursor& from, uint64_t touched,
                             uint64_t to) {
  // After an earlier seek backwards, an event may have been delivered already.
  auto skip = [this, to](uint64_t first, uint64_t end) {
    end = std::min(end, to);
    mark(first, std::min(end, reached), event_state::unknown);
    mark(std::max(first, reached), end, event_state::skipped);
  };
  auto next = from.low.value;
  for (const auto& done : from.done) {
    skip(next, done.first.value);
    next = done.end.value;
  }
  skip(next, to);
  mark(to, UINT64_MAX, event_state::delivered);
  reached = std::max(reached, touched);
  for (auto* since : {&filter_from, &subscriber.from, &sinks.from, &noted_from})
    *since = std::min(*since, to);
  if (to <= lacking_from)
    lacking = lacking_from = 0;
}

std::string encode(const cursor_history& history) {
  std::string out;
  auto spans = settings_as_spans(history);
  spans.insert(spans.begin(), history.spans.begin(), history.spans.end());
  for (auto number : {history.filter_mark, history.filter_from, history.reached,
                      history.listed, history.lacking, history.lacking_from,
                      history.failures_in_row, history.replied_end,
                      static_cast<uint64_t>(history.last_status),
                      spans.size() + history.duplicates.size()})
    storage::put_varint(out, number);
  for (const auto& span : spans)
    for (auto number :
         {span.first, span.end, static_cast<uint64_t>(span.state)})
      storage::put_varint(out, number);
  // Older versions read these as spans that end at 0, and so are empty.
  log_offset before;
  for (const auto& [first, end] : history.duplicates) {
    for (auto number : {first - before, uint64_t{0}, end - first})
      storage::put_varint(out, number);
    before = first;
  }
  // An older version ignores the fields at the end that it does not know.
  auto has_more = !history.reasons.empty() || history.replay_end;
  if (history.lost_ms > 0 || has_more)
    storage::put_varint(out, static_cast<uint64_t>(history.lost_ms));
  if (has_more)
    storage::put_string(out, history.reasons);
  if (history.replay_end)
    for (auto number : {history.replay_end->value, history.delivered})
      storage::put_varint(out, number);
  if (history.replay_end && history.filter_errors > 0) {
    storage::put_varint(out, history.filter_errors);
    storage::put_string(out, history.filter_error);
  }
  return out;
}

std::optional<cursor_history> decode_history(std::string_view text) {
  storage::byte_reader in{text};
  cursor_history history;
  for (auto* number :
       {&history.filter_mark, &history.filter_from, &history.reached,
        &history.listed, &history.lacking, &history.lacking_from,
        &history.failures_in_row, &history.replied_end})
    *number = in.varint();
  history.last_status = static_cast<int32_t>(in.varint());
  log_offset duplicate;
  for (auto n = in.varint(); n > 0 && in.ok(); --n) {
    auto first = in.varint();
    if (auto end = in.varint(); end != 0) {
      take_span(history, {first, end, static_cast<event_state>(in.varint())});
    } else {
      duplicate = duplicate + first;
      history.duplicates.push_back({duplicate, duplicate + in.varint()});
    }
  }
  if (!in.rest().empty())
    history.lost_ms = static_cast<int64_t>(in.varint());
  if (!in.rest().empty())
    history.reasons = in.string();
  if (!in.rest().empty()) {
    history.replay_end = log_offset{in.varint()};
    history.delivered = in.varint();
  }
  if (!in.rest().empty()) {
    history.filter_errors = in.varint();
    history.filter_error = in.string();
  }
  if (!in.ok())
    return {};
  return history;
}

cursor_needs needs_of_cursor(std::string_view bytes, incarnation epoch) {
  auto stored = decode_cursor(bytes);
  if (!stored)
    return {.pending = {}, .start = {}, .failure_counts = {UINT64_MAX}};
  auto history = decode_history(stored->history).value_or(cursor_history{});
  auto is_finished = history.replay_end && stored->low >= history.replay_end;
  cursor_needs needs{is_finished ? log_offset{UINT64_MAX} : log_offset{}, {}};
  if (stored->epoch != epoch) {
    needs.start = needs.pending;
    return needs;
  }
  needs.pending = std::max(needs.pending, stored->low);
  if (history.replay_end) // It has only had its range.
    needs.start = log_offset{UINT64_MAX};
  else if (history.state_at(0) == event_state::before_start)
    needs.start = log_offset{history.spans.front().end};
  needs.start = std::max(needs.start, log_offset{history.filter_from});
  needs.filter_mark = history.filter_mark;
  if (!stored->waiting.empty() && stored->waiting.front().offset == stored->low
      && !stored->done.empty()
      && (stored->waiting.front().is_postponed
          || stored->low.value < history.overtaken_end))
    needs.retried_until = stored->done.back().end;
  // An older eventd does not count the versions.
  needs.failure_counts = {stored->given_up, history.listed + history.unlisted,
                          history.failures_version};
  for (const auto& span : history.spans)
    if (history.lacking > 0
        && (span.state == event_state::failed
            || span.state == event_state::unknown))
      needs.lacking = {log_offset{history.lacking_from}, log_offset{span.end}};
  return needs;
}

} // namespace eventd::actors
