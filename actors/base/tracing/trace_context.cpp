// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/tracing/trace_context.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "storage/model/ascii.hpp"
#include "storage/model/limits.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

static bool is_visible(std::string_view text) {
  return std::ranges::all_of(text, [](char c) { return c >= ' ' && c <= '~'; });
}

std::string cut_trace_state(std::string_view state) {
  constexpr size_t entries_max = 32;
  constexpr size_t long_entry_bytes = 128;
  constexpr auto bytes_max = limits::trace_header_bytes_max;
  if (state.size() <= bytes_max && is_visible(state)
      && std::cmp_less(std::ranges::count(state, ','), entries_max))
    return std::string{state};
  std::vector<std::string_view> entries;
  size_t bytes = 0; // With a comma after each.
  while (!state.empty() && entries.size() < entries_max) {
    auto entry = take_word(state, ',');
    entry.remove_prefix(std::min(entry.find_first_not_of(" \t"), entry.size()));
    entry = entry.substr(0, entry.find_last_not_of(" \t") + 1);
    if (!entry.empty() && is_visible(entry))
      bytes += entries.emplace_back(entry).size() + 1;
  }
  for (auto least : {long_entry_bytes, size_t{0}})
    for (auto i = entries.size(); i-- > 0 && bytes > bytes_max + 1;)
      if (entries[i].size() > least)
        bytes -= std::exchange(entries[i], {}).size() + 1;
  std::string cut;
  for (auto entry : entries)
    if (!entry.empty())
      cut.append(cut.empty() ? "" : ",").append(entry);
  return cut;
}

bool is_traceparent(std::string_view text) {
  constexpr size_t known_bytes = 55;
  if (text.size() < known_bytes || text.size() > limits::trace_header_bytes_max)
    return false;
  if (auto more = text.substr(known_bytes);
      !more.empty()
      && (text.starts_with("00") || more.front() != '-' || !is_visible(more)))
    return false;
  for (size_t i = 0; i < known_bytes; ++i) {
    auto c = text[i];
    bool dash = i == 2 || i == 35 || i == 52;
    bool hex = (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f');
    if (dash ? c != '-' : !hex)
      return false;
  }
  // W3C Trace Context forbids the version ff, and ids that are all zeros.
  return !text.starts_with("ff")
         && text.substr(3, 32).find_first_not_of('0') != text.npos
         && text.substr(36, 16).find_first_not_of('0') != text.npos;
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
