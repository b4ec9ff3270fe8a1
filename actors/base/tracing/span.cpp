// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/tracing/span.hpp"

#include <algorithm>
#include <charconv>

#include <fmt/core.h>

#include "actors/base/text/utf8.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

namespace {

constexpr uint64_t trace_random_mask = (uint64_t{1} << 56U) - 1;

std::atomic<int64_t> open_spans{0};

uint64_t hex_number(std::string_view digits) {
  uint64_t number = 0;
  std::from_chars(digits.begin(), digits.end(), number, 16);
  return number;
}

uint64_t trace_flags_of(std::string_view parent) {
  return hex_number(parent.substr(53, 2));
}

bool is_sampled(const trace_sampler& sampler, std::string_view parent) {
  return sampler.follows_parent
           ? (trace_flags_of(parent) & 1U) != 0
           : sampler.takes(hex_number(parent.substr(21, 14)));
}

span_ptr span_in(span_sink& sink, std::string_view trace_id, uint64_t flags) {
  if (open_spans >= limits::open_spans_max) {
    ++sink.dropped;
    return nullptr;
  }
  span_data data{
    fmt::format("00-{}-{:016x}-{:02x}", trace_id, sink.random() | 1U, flags)};
  data.begin_ns = sink.now_ns();
  return std::make_shared<span>(std::move(data));
}

span_ptr root_span(span_sink& sink, uint64_t random) {
  return span_in(sink,
                 fmt::format("{:016x}{:016x}", sink.random() | 1U, random), 1);
}

std::string span_text(std::string_view text) {
  auto end = std::min(text.size(), limits::span_text_bytes_max);
  while (end > 0 && end < text.size()
         && (static_cast<unsigned char>(text[end]) & 0xC0U) == 0x80U)
    --end;
  return readable(std::string{text.substr(0, end)});
}

} // namespace

span::span(span_data begun) : data(std::move(begun)) {
  ++open_spans;
}

span::~span() {
  end("abandoned");
  --open_spans;
}

void span::drop() {
  if (auto* sink = span_output.load(); sink && !std::exchange(is_over_, true))
    ++sink->dropped;
}

void span::set(std::string_view key, std::string_view text) {
  if (!text.empty())
    data.attributes.emplace_back(key, span_text(text));
}

void span::set(std::string_view key, uint64_t number) {
  data.attributes.emplace_back(key, static_cast<int64_t>(number));
}

void span::link_to(std::string_view context) {
  if (is_traceparent(context) && data.links.size() < limits::span_links_max
      && std::ranges::count(data.links, context) == 0)
    data.links.emplace_back(context);
}

void span::end(std::string_view error, std::string_view message) {
  auto* sink = span_output.load();
  if (std::exchange(is_over_, true) || !sink)
    return;
  set("error.type", error);
  data.has_failed = !error.empty();
  data.message = span_text(message);
  data.end_ns = std::max(sink->now_ns(), data.begin_ns);
  sink->take(std::move(data));
}

span_ptr begin_span(trace_context parent, without_trace otherwise) {
  auto* sink = span_output.load();
  if (!sink)
    return nullptr;
  if (!is_traceparent(parent.parent)) {
    if (otherwise == without_trace::skip && sink->sampler.ratio < 1)
      return nullptr;
    auto random = sink->random();
    return sink->sampler.takes(random & trace_random_mask)
             ? root_span(*sink, random)
             : nullptr;
  }
  if (!is_sampled(sink->sampler, parent.parent))
    return nullptr;
  // The second flag says that the trace's id is random. Unknown ones are reset.
  auto child = span_in(*sink, parent.parent.substr(3, 32),
                       (trace_flags_of(parent.parent) & 2U) | 1U);
  if (!child)
    return nullptr;
  child->data.parent = parent.parent;
  // It may come from an attribute, which allows more than a header does.
  child->data.state = cut_trace_state(parent.state);
  return child;
}

span_ptr begin_linked_span(trace_context origin) {
  auto* sink = span_output.load();
  if (!sink || !is_traceparent(origin.parent))
    return begin_span({}, without_trace::skip);
  if (!is_sampled(sink->sampler, origin.parent))
    return nullptr;
  // With the same last bits, a sampler by ratio takes the later steps too.
  auto root = root_span(*sink, hex_number(origin.parent.substr(19, 16))
                                 ^ (uint64_t{1} << 63U));
  if (root)
    root->link_to(origin.parent);
  return root;
}

} // namespace eventd::actors
