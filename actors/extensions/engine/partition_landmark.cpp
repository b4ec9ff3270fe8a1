// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How PARTITION tells a topic from a new one with the same name. It
// remembers the time of one record, which never changes, and reads it again.

#include <algorithm>

#include "actors/extensions/engine/partition_log.hpp"

namespace eventd::actors {

namespace {

/// A check costs one page. While the end moves, there is one in the first time,
/// but a whole channel has no more than one in the second.
constexpr int64_t landmark_check_ms = 10'000;
constexpr int64_t landmark_spacing_ms = 250;

/// The last offsets of a log may be markers of transactions.
constexpr uint64_t landmark_search_offsets = 64;

} // namespace

failure partition_log::replaced() {
  return {ec::epoch_mismatch,
          "its topic was replaced, or has lost events at its end"};
}

void partition_log::note_page(const engine_page& page) {
  if (page.batches.empty())
    return;
  const auto& last = page.batches.back();
  if (last.stored_at.value > 0
      && (!newest_ || newest_->offset < last.first_offset))
    newest_ = {last.first_offset + (last.size() - 1), last.stored_at};
  if (landmark_ || !newest_)
    return;
  landmark_ = newest_;
  save_row([](const result<void>&) {});
}

/// Fails with `ec::epoch_mismatch` if this is another topic. One that was
/// missing counts as another, unless it shows that it is not: a broker that is
/// starting can call a topic unknown, too.
void partition_log::recognize(const log_bounds& x, const look_handler& then) {
  if (was_missing_ && !landmark_ && x.start < end_)
    return then(replaced());
  if (x.start >= x.end || recognized_end_ == x.end
      || steady_ms() < recognize_ms_)
    return then({});
  recognize_ms_ = steady_ms()
                  + std::max(landmark_check_ms,
                             landmark_spacing_ms * settings_.topic->partitions);
  auto is_kept = landmark_ && landmark_->offset >= x.start;
  auto from
    = is_kept
        ? landmark_->offset
        : log_offset{x.end.value
                     - std::min(x.end - x.start, landmark_search_offsets)};
  // What is read after this moment may come from a new topic.
  auto take_page = [this, then, is_kept, end = x.end,
                    next = newest_](result<engine_page> page) {
    auto verdict = !page     ? result<void>{page.error()}
                   : is_kept ? check_landmark(*page)
                             : result<void>{};
    if (!verdict) {
      auto counts
        = was_missing_ || has_ended || verdict.error() == ec::epoch_mismatch;
      return then(counts ? verdict : result<void>{});
    }
    recognized_end_ = end;
    newest_ = next;
    // The stored end must be beyond the landmark.
    if (has_bounds_)
      advance(page->next);
    else
      end_ = std::max(end_, page->next);
    note_page(*page);
    if (newest_)
      landmark_ = newest_;
    then({});
  };
  log_->fetch(from, later<engine_page>(take_page));
}

result<void> partition_log::check_landmark(const engine_page& page) const {
  if (!landmark_ || page.next <= landmark_->offset)
    return failure{ec::not_ready, "the topic does not show its events yet"};
  // Compaction may have removed it.
  auto is_there = !page.batches.empty()
                  && page.batches.front().first_offset <= landmark_->offset;
  if (is_there ? page.batches.front().stored_at != landmark_->time
               : was_missing_)
    return replaced();
  return {};
}

} // namespace eventd::actors
