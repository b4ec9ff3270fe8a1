// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/replay/event_source.hpp"

#include <algorithm>

#include "runtime/gateway/bus/read_query.hpp"
#include "storage/model/words.hpp"
#include "tools/replay/progress.hpp"

namespace eventd::replay {

namespace {

/// Returns the `from` of the last `count` events in the span of the range.
result<std::string> find_last(event_source& source,
                              const tools::event_range& range, source_span span,
                              uint64_t count) {
  // The offsets of one step are kept in memory.
  constexpr uint64_t step_max = 1 << 20;
  progress_display display;
  for (auto step = count; span.first < span.end; step *= 4) {
    step = std::min({step, step_max, span.end - span.first});
    auto part = range;
    part.to = std::to_string(span.end);
    span.end -= step;
    // "earliest" stays valid while retention removes events.
    if (span.end > span.first)
      part.from = std::to_string(span.end);
    if (auto opened = source.open(part); !opened)
      return opened.error();
    std::vector<uint64_t> offsets;
    auto note = [&](const stored_event& x) {
      offsets.push_back(x.offset);
      return result<void>{};
    };
    auto show = [&](const runtime::search_progress&) {
      if (display.is_due())
        display.show("searching backwards, at offset "
                     + std::to_string(span.end));
      return result<void>{};
    };
    auto read = for_each_event(source, {note, show});
    if (!read)
      return read.error();
    if (offsets.size() >= count)
      return std::to_string(offsets[offsets.size() - count]);
    count -= offsets.size();
  }
  return range.from;
}

} // namespace

result<void> for_each_event(event_source& source,
                            const event_visitor& visitor) {
  for (std::string event;;) {
    auto page = source.next_page();
    if (!page)
      return page.error();
    if (page->empty())
      return {};
    while (!page->empty()) {
      if (tools::interrupted())
        return interruption();
      auto line = take_word(*page, '\n');
      if (auto progress = runtime::search_progress::parse(line)) {
        if (auto ok = visitor.on_progress ? visitor.on_progress(*progress)
                                          : result<void>{};
            !ok)
          return ok;
        continue;
      }
      event.clear();
      auto marks = tools::append_unmarked(event, line, !source.is_exact());
      if (!marks)
        return marks.error();
      auto offset = marks->offset;
      if (!offset)
        return failure{ec::invalid_event, "an event has no eventdoffset"};
      if (visitor.repeats && source.is_exact())
        visitor.repeats->look_at(event, *marks);
      if (auto ok
          = visitor.on_event({event, *offset, marks->time, marks->trace});
          !ok)
        return ok;
    }
  }
}

result<source_span> open_selection(event_source& source,
                                   tools::event_range range,
                                   std::optional<int64_t> last) {
  auto span = source.open(range);
  if (!span)
    return span;
  if (auto to = parse_number(range.to))
    if (auto ok = runtime::check_end(log_offset{*to}, log_offset{span->end});
        !ok)
      return ok.error();
  if (!last)
    return span;
  range.epoch = span->epoch;
  range.to = std::to_string(span->end);
  auto from = find_last(source, range, *span, *last);
  if (!from)
    return from.error();
  range.from = *from;
  return source.open(range);
}

} // namespace eventd::replay
