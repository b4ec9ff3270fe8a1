// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/timer_mark.hpp"

#include <algorithm>
#include <iterator>

#include "actors/channel/fingerprint.hpp"
#include "actors/channel/lineage.hpp"

namespace eventd::actors {

namespace {

/// A repeated request may have another trace, mode or order of attributes.
uint64_t timer_digest(const event_view& event, const delivery_time& when) {
  auto digest = sip_hash(
    {static_cast<uint64_t>(when.ms), when.is_delay ? 1U : 0U}, event.data())[0];
  for (const auto& attribute : event.attributes())
    if (attribute.name != "traceparent" && attribute.name != "tracestate"
        && attribute.name != "datacontenttype")
      digest += lineage_hash(/*seed=*/0, {attribute.name, attribute.value});
  return digest | 1U;
}

} // namespace

event_batch with_timer_marks(const event_batch& events,
                             const delivery_time& when) {
  auto records = std::make_shared<std::string>();
  for (size_t i = 0; i < events.size(); ++i) {
    auto event = events[i];
    auto all = event.attributes();
    std::ranges::copy(event.headers(), std::back_inserter(all));
    lineage mark;
    mark.digest = timer_digest(event, when);
    auto text = mark.text();
    if (!event.find_header(hops_header)) {
      all.push_back({hops_header, "0", attribute_type::header, {}});
      all.push_back({lineage_header, text, attribute_type::header, {}});
    }
    event_writer writer{*records, event.version(), event.kind(), all.size()};
    for (const auto& x : all)
      writer.attribute(x);
    writer.data(event.data());
  }
  return event_batch::reopen(records, /*position=*/0,
                             static_cast<uint32_t>(events.size()))
    .value();
}

/// `add_digest` and subscriptions always set an origin.
bool has_timer_mark(const event_view& event) {
  auto way = event.find_header(lineage_header);
  return way && way->value.starts_with("0.")
         && lineage::parse(way->value).origin == 0;
}

} // namespace eventd::actors
