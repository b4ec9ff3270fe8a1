// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/queue/spilled_messages.hpp"

#include "actors/extensions/queue/message.hpp"
#include "storage/model/bytes.hpp"

namespace eventd::actors {

namespace {

/// So many messages fit into the first plan. Each costs a read.
constexpr size_t spilled_plan_min = 512;

uint64_t spilled_bytes_of(const event_batch& event) {
  return event.records().size() + 2 * sizeof event;
}

} // namespace

result<spilled_messages> spilled_messages::decode(std::string_view row) {
  spilled_messages messages;
  for (storage::byte_reader in{row}; !in.at_end();) {
    log_offset offset{in.varint()};
    log_time stored_at{in.varint()};
    auto event = event_batch::open(
      std::make_shared<const std::string>(in.string()), 0, 1);
    if (!in.ok() || !event)
      return failure{ec::corrupt_record, "the spilled messages cannot be read"};
    event->first_offset = offset;
    event->stored_at = stored_at;
    messages.add(*event, UINT64_MAX);
  }
  return messages;
}

std::string spilled_messages::encode() const {
  std::string row;
  for (const auto& [offset, event] : all_) {
    storage::put_varint(row, offset);
    storage::put_varint(row, event.stored_at.value);
    storage::put_string(row, event.records());
  }
  return row;
}

bool spilled_messages::add(const event_batch& events, uint64_t room) {
  auto first = events.slice(0, 1);
  if (spilled_bytes_of(first) > room)
    return false;
  if (all_.emplace(events.first_offset.value, own_copy(first)).second)
    bytes_ += spilled_bytes_of(first);
  return true;
}

bool spilled_messages::keep_only(const offset_set& offsets) {
  auto dropped = std::erase_if(
    all_, [&](const auto& x) { return !offsets.contains(x.first); });
  bytes_ = 0;
  for (const auto& [offset, event] : all_)
    bytes_ += spilled_bytes_of(event);
  return dropped > 0;
}

uint64_t spilled_messages::first_in_log(const message_line& line) const {
  auto next = line.unfinished().first();
  while (next && all_.contains(*next))
    next = line.unfinished().first(*next + 1);
  return std::min(next.value_or(line.end()), line.first_unlisted());
}

std::vector<uint64_t> spilled_messages::plan(const message_line& line,
                                             uint64_t end) const {
  // Each round writes all messages again, so the rounds grow with them.
  auto most = std::max(spilled_plan_min, all_.size());
  end = std::min(end, line.finished_end());
  std::vector<uint64_t> offsets;
  if (line.first_unlisted() < end)
    return offsets; // The tail of a priority needs the log anyway.
  for (auto next = line.unfinished().first(first_in_log(line));
       next && *next < end && offsets.size() < most;
       next = line.unfinished().first(*next + 1))
    offsets.push_back(*next);
  return offsets;
}

} // namespace eventd::actors
