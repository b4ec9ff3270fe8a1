// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/replay/event_source.hpp"

#include <algorithm>

#include "runtime/gateway/bus/read_query.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"
#include "tools/client/selection.hpp"
#include "tools/replay/progress.hpp"

namespace eventd::replay {

namespace {

/// Returns the `from` of the last `count` events in the span of the range.
result<std::string> from_of_last(event_source& source,
                                 const tools::event_range& range,
                                 const source_span& span, uint64_t count) {
  progress_display display;
  auto read = [&](std::optional<uint64_t> first,
                  uint64_t end) -> result<std::vector<uint64_t>> {
    auto part = range;
    part.from = first ? std::to_string(*first) : range.from;
    part.to = std::to_string(end);
    EVENTD_TRY(source.open(part));
    std::vector<uint64_t> offsets;
    auto note = [&](const stored_event& event) {
      offsets.push_back(event.offset);
      return result<void>{};
    };
    auto show = [&](const runtime::search_progress&) {
      if (display.is_due())
        display.show("searching backwards, at offset "
                     + std::to_string(first.value_or(span.first)));
      return result<void>{};
    };
    EVENTD_TRY(for_each_event(source, {note, show}));
    return offsets;
  };
  auto found = EVENTD_TRY(tools::find_last(span.first, span.end, count, read));
  return found ? std::to_string(*found) : range.from;
}

} // namespace

result<void> visit_line(std::string_view line, bool is_exact,
                        std::string& buffer, const event_visitor& visitor) {
  if (tools::interrupted())
    return interruption();
  if (auto progress = runtime::search_progress::parse(line))
    return visitor.on_progress ? visitor.on_progress(*progress)
                               : result<void>{};
  buffer.clear();
  auto marks = EVENTD_TRY(tools::append_unmarked(
    buffer, line,
    {.for_old_server = !is_exact, .keeps_time = visitor.keeps_time}));
  auto offset = marks.offset;
  if (!offset)
    return failure{ec::invalid_event, "an event has no eventdoffset"};
  if (visitor.repeats && is_exact)
    visitor.repeats->look_at(buffer, marks);
  return visitor.on_event({buffer, *offset, marks.time, marks.trace});
}

result<void> for_each_event(event_source& source,
                            const event_visitor& visitor) {
  for (std::string event;;) {
    auto page = EVENTD_TRY(source.next_page());
    if (page.empty())
      return {};
    while (!page.empty())
      EVENTD_TRY(
        visit_line(take_word(page, '\n'), source.is_exact(), event, visitor));
  }
}

result<source_span> open_selection(event_source& source,
                                   tools::event_range range,
                                   std::optional<int64_t> last) {
  auto span = EVENTD_TRY(source.open(range));
  if (auto to = parse_number(range.to))
    EVENTD_TRY(runtime::check_end(log_offset{*to}, log_offset{span.end}));
  if (!last)
    return span;
  range.epoch = span.epoch;
  range.to = std::to_string(span.end);
  auto from = EVENTD_TRY(from_of_last(source, range, span, *last));
  range.from = from;
  return source.open(range);
}

} // namespace eventd::replay
