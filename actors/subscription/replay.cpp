// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/subscription/replay.hpp"

#include <algorithm>
#include <memory>

#include "actors/base/protocol/partition.hpp"
#include "actors/subscription/cursor_history.hpp"
#include "storage/model/assert.hpp"

namespace eventd::actors {

std::string_view replay_name_of(const subscription_spec& spec) {
  auto name = whole_name(spec.name);
  return take_word(name, '/') == "replays" ? name : "";
}

event_batch marked_as_replayed(const event_batch& event,
                               std::string_view name) {
  auto original = event[0];
  auto attributes = original.attributes();
  std::erase_if(attributes,
                [](const auto& x) { return x.name == replay_extension; });
  attributes.push_back({replay_extension, name, attribute_type::string, {}});
  for (const auto& x : original.headers())
    attributes.push_back(x);
  auto bytes = std::make_shared<std::string>();
  event_writer writer{*bytes, original.version(), original.kind(),
                      attributes.size()};
  for (const auto& x : attributes)
    writer.attribute(x);
  writer.data(original.data());
  auto marked
    = event_batch::reopen(std::move(bytes), /*position=*/0, /*count=*/1);
  EVENTD_ASSERT(marked.has_value());
  marked->first_offset = event.first_offset;
  marked->stored_at = event.stored_at;
  marked->logged_at = event.logged_at;
  return std::move(*marked);
}

read_result up_to(read_result read, log_offset end) {
  auto& all = read.batches;
  std::erase_if(all, [end](const auto& x) { return x.first_offset >= end; });
  if (!all.empty() && all.back().end_offset() > end)
    all.back() = all.back().slice(0, end - all.back().first_offset);
  read.next = std::min(read.next, end);
  return read;
}

} // namespace eventd::actors
