// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <optional>
#include <string>

#include "actors/base/tracing/trace_context.hpp"
#include "runtime/base/cloudevents/amqp_extension.hpp"
#include "runtime/base/cloudevents/copy_extensions.hpp"
#include "storage/model/calendar.hpp"

namespace eventd::runtime {

/// Replaces the line ends in `out` from `begin` on with spaces. JSON has none
/// inside its strings, so it means the same afterwards.
inline void join_lines(std::string& out, size_t begin) {
  for (auto end : {'\n', '\r'})
    for (auto i = out.find(end, begin); i != std::string::npos;
         i = out.find(end, i + 1))
      out[i] = ' ';
}

/// Writes stored events as all protocols show them: as CloudEvents in JSON with
/// the extensions `eventdoffset` and `eventdtime`, and `eventdpartition` if
/// they are from an engine. An AMQP message also has `eventdamqp`.
class event_json {
public:
  /// @pre `events` outlives it
  /// @param is_exact adds `eventdspacing` if writing an event as one line would
  ///   change its data, and `eventdtrace` if it has a trace context
  event_json(const event_batch& events, std::optional<uint32_t> partition,
             bool is_exact = false)
    : events_(events), is_exact_(is_exact),
      extra_{{"eventdoffset", {}},
             {"eventdtime",
              to_rfc3339(static_cast<int64_t>(events.stored_at.value))}} {
    if (partition)
      extra_.emplace_back("eventdpartition", std::to_string(*partition));
  }

  /// Appends event `i`. Its data keeps the white space that it came with.
  void append(std::string& out, size_t i) {
    auto event = events_[i];
    auto offset = (events_.first_offset + i).value;
    auto marks = extra_.size();
    extra_[0].second = std::to_string(offset);
    if (is_exact_)
      add_trace(event);
    auto before_amqp = extra_.size();
    cloudevents::add_amqp_extension(extra_, event, /*is_json=*/true,
                                    (events_.stored_at.value << 20U) + offset);
    if (is_exact_ && extra_.size() == before_amqp)
      cloudevents::add_spacing_extension(extra_, event);
    cloudevents::append_json(out, event, extra_);
    extra_.resize(marks);
  }

  /// The same without any line end.
  void append_line(std::string& out, size_t i) {
    auto begin = out.size();
    append(out, i);
    join_lines(out, begin);
  }

private:
  /// The value is the `traceparent`, and after a space the `tracestate`.
  void add_trace(const event_view& event) {
    auto [parent, state] = actors::trace_of(event);
    if (parent.empty())
      return;
    auto& text = extra_.emplace_back("eventdtrace", parent).second;
    auto needs_escape
      = [](char c) { return c < ' ' || c > '~' || c == '"' || c == '\\'; };
    if (!state.empty() && std::ranges::none_of(state, needs_escape))
      text.append(" ").append(state);
  }

  const event_batch& events_;
  bool is_exact_;
  cloudevents::extra_attributes extra_;
};

} // namespace eventd::runtime
