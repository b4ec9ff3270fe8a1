// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/tracing/trace_context.hpp"

#include "storage/model/ascii.hpp"

namespace eventd::actors {

bool is_traceparent(std::string_view text) {
  if (text.size() != 55)
    return false;
  for (size_t i = 0; i < text.size(); ++i) {
    auto c = text[i];
    bool dash = i == 2 || i == 35 || i == 52;
    bool hex = (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f');
    if (dash ? c != '-' : !hex)
      return false;
  }
  return true;
}

trace_context trace_of(const event_view& event) {
  trace_context out;
  for (const auto& x : event.headers()) {
    if (ascii::iequals(x.name, "traceparent") && is_traceparent(x.value))
      out.parent = x.value;
    else if (ascii::iequals(x.name, "tracestate"))
      out.state = x.value;
  }
  if (!out.parent.empty())
    return out;
  auto parent = event.find("traceparent");
  if (!parent || !is_traceparent(parent->value))
    return {};
  auto state = event.find("tracestate");
  return {parent->value, state ? state->value : std::string_view{}};
}

void write_with_trace(std::string& out, const event_view& event,
                      trace_context trace) {
  auto all = event.attributes();
  for (const auto& header : event.headers())
    if (!ascii::iequals(header.name, "traceparent")
        && !ascii::iequals(header.name, "tracestate"))
      all.push_back(header);
  all.push_back({"traceparent", trace.parent, attribute_type::header, {}});
  if (!trace.state.empty())
    all.push_back({"tracestate", trace.state, attribute_type::header, {}});
  event_writer writer{out, event.version(), event.kind(), all.size()};
  for (const auto& each : all)
    writer.attribute(each);
  writer.data(event.data());
}

event_batch with_trace(const event_batch& one, trace_context trace) {
  auto bytes = std::make_shared<std::string>();
  write_with_trace(*bytes, one[0], trace);
  auto copy = event_batch::reopen(std::move(bytes), 0, 1).value();
  copy.first_offset = one.first_offset;
  copy.stored_at = one.stored_at;
  copy.logged_at = one.logged_at;
  return copy;
}

} // namespace eventd::actors
