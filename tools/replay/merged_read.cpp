// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/replay/merged_read.hpp"

#include <algorithm>
#include <deque>
#include <queue>
#include <utility>
#include <vector>

#include "storage/model/calendar.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::replay {

namespace {

/// The pieces of all spans take about this much, but each may have one page.
constexpr size_t merged_bytes_max = size_t{64} << 20;
constexpr size_t merged_piece_bytes_max = size_t{8} << 20;
constexpr uint64_t first_piece_offsets = 64;

/// Holds the next lines of one span.
class span_reader {
public:
  span_reader(event_source& source, open_span& at, size_t piece_bytes,
              const merge_visitor& visitor)
    : source_(source), at_(at), piece_bytes_(piece_bytes), visitor_(visitor) {}

  /// Returns when its next event was stored, or nothing at its end.
  result<std::optional<int64_t>> find_next() {
    for (;;) {
      while (rest_.empty() && (at_.next < at_.span.end || !piece_.empty()))
        EVENTD_TRY(read_piece());
      if (rest_.empty())
        return std::optional<int64_t>{};
      auto line = rest_.substr(0, rest_.find('\n'));
      if (runtime::search_progress::parse(line)) {
        EVENTD_TRY(visit());
        continue;
      }
      buffer_.clear();
      auto marks = EVENTD_TRY(tools::append_unmarked(buffer_, line));
      // An event without a time directly follows its predecessor in the span.
      return std::optional{parse_rfc3339(marks.time).value_or(0)};
    }
  }

  result<void> visit() {
    visitor_.on_span(at_);
    return visit_line(take_word(rest_, '\n'), source_.is_exact(), buffer_,
                      visitor_.lines);
  }

private:
  void skip_to(uint64_t next, bool is_removed) {
    visitor_.on_span(at_);
    if (at_.next < next)
      visitor_.on_skip(next, is_removed);
    at_.next = std::max(at_.next, next);
  }

  result<void> open(uint64_t end) {
    tools::event_range range{.from = std::to_string(at_.next),
                             .to = std::to_string(end),
                             .epoch = at_.span.epoch,
                             .partition = at_.span.partition};
    if (at_.span.is_from_earliest && at_.next == at_.span.first)
      range.from = "earliest";
    auto opened = EVENTD_TRY(source_.open(range));
    skip_to(std::min(opened.first, at_.span.end), /*is_removed=*/true);
    return {};
  }

  /// Asks for as many offsets as should fill a piece, so that the server rarely
  /// sends events that have to be read again.
  result<void> read_piece() {
    skip_to(piece_end_, /*is_removed=*/false);
    piece_.clear();
    if (at_.next >= at_.span.end)
      return {};
    piece_end_ = at_.next + std::min(offsets_, at_.span.end - at_.next);
    EVENTD_TRY(open(piece_end_));
    for (std::string_view page;
         !(page = EVENTD_TRY(source_.next_page())).empty();) {
      piece_.append(page);
      if (piece_.size() >= piece_bytes_) {
        piece_end_ = 0; // It goes on after the last of these lines.
        break;
      }
    }
    if (piece_.size() >= piece_bytes_)
      offsets_ = std::max<uint64_t>(offsets_ / 2, 1);
    else if (piece_.size() < piece_bytes_ / 2 && offsets_ < at_.span.end)
      offsets_ *= piece_.size() < piece_bytes_ / 16 ? 8 : 2;
    rest_ = piece_;
    return {};
  }

  event_source& source_;
  open_span& at_;
  size_t piece_bytes_;
  const merge_visitor& visitor_;
  uint64_t offsets_ = first_piece_offsets;
  std::string piece_;
  uint64_t piece_end_ = 0; ///< The piece has all events below it.
  std::string_view rest_;  ///< Of `piece_`.
  std::string buffer_;
};

result<void> merge(event_source& source, std::span<open_span> spans,
                   const merge_visitor& visitor) {
  std::deque<span_reader> readers;
  using head = std::pair<int64_t, size_t>; // The time, and the reader.
  std::priority_queue<head, std::vector<head>, std::greater<>> heads;
  auto add_head = [&](size_t i) -> result<void> {
    if (auto time_ms = EVENTD_TRY(readers[i].find_next()))
      heads.emplace(*time_ms, i);
    return {};
  };
  for (auto& span : spans) {
    readers.emplace_back(
      source, span,
      std::min(merged_bytes_max / spans.size(), merged_piece_bytes_max),
      visitor);
    EVENTD_TRY(add_head(readers.size() - 1));
  }
  while (!heads.empty()) {
    auto i = heads.top().second;
    heads.pop();
    EVENTD_TRY(readers[i].visit());
    EVENTD_TRY(add_head(i));
  }
  return {};
}

} // namespace

result<void> read_merged(event_source& source, std::span<open_span> spans,
                         const merge_visitor& visitor) {
  // The clocks of eventd and the engine may differ.
  size_t sealed
    = !spans.empty() && spans.front().span.partition == tools::sealed_log ? 1
                                                                          : 0;
  EVENTD_TRY(merge(source, spans.first(sealed), visitor));
  return merge(source, spans.subspan(sealed), visitor);
}

} // namespace eventd::replay
