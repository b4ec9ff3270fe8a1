// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/spill_store.hpp"

#include <utility>

#include "storage/model/bytes.hpp"

namespace eventd::actors {

namespace {

/// A page takes no further event once it has this size.
constexpr uint64_t spilled_page_bytes = uint64_t{64} << 10;

/// Returns about what a copy takes in memory.
uint64_t memory_of_copy(const event_batch& event) {
  return event.records().size() + 3 * sizeof event;
}

} // namespace

std::string spilled_page::encode() const {
  std::string row{'\1'};
  for (const auto& event : events) {
    storage::put_varint(row, event.first_offset.value);
    storage::put_varint(row, event.stored_at.value);
    storage::put_varint(row, event.logged_at.value);
    storage::put_string(row, event.records());
  }
  return row;
}

result<spilled_page> spilled_page::decode(std::string_view row) {
  failure damaged{ec::corrupt_record, "a failed event cannot be read"};
  storage::byte_reader in{row};
  if (in.fixed<uint8_t>() != 1)
    return damaged;
  spilled_page page;
  while (!in.at_end()) {
    log_offset offset{in.varint()};
    log_time stored_at{in.varint()};
    log_time logged_at{in.varint()};
    auto record = in.string();
    auto event = record.empty()
                   ? event_batch{}
                   : event_batch::open(std::make_shared<std::string>(record),
                                       /*position=*/0, /*count=*/1);
    if (!in.ok() || !event)
      return damaged;
    event->first_offset = offset;
    event->stored_at = stored_at;
    event->logged_at = logged_at;
    page.events.push_back(std::move(*event));
  }
  return page;
}

void spill_store::load(std::string_view row) {
  auto page = spilled_page::decode(row);
  if (!page)
    rows_.touch(rows_.pages.size());
  rows_.pages.push_back(page ? std::move(*page) : spilled_page{});
  for (const auto& event : rows_.pages.back().events)
    publish(event);
}

bool spill_store::add(const event_batch& batch) {
  auto event = batch.slice(0, 1);
  auto bytes = memory_of_copy(event);
  if (size_ >= limits::channel_spilled_events_max
      || bytes_ + bytes > limits::channel_spilled_bytes_max
      || node_bytes_ + bytes > limits::channels_spilled_bytes_max)
    return false;
  auto copy = event.copy();
  auto number = rows_.first_with([](const spilled_page& page) {
    uint64_t used = 0;
    for (const auto& x : page.events)
      used += memory_of_copy(x);
    return used < spilled_page_bytes;
  });
  publish(copy);
  rows_.pages[number].events.push_back(std::move(copy));
  rows_.touch(number);
  return true;
}

void spill_store::remove_if(const predicate& goes) {
  for (size_t i = 0; i < rows_.pages.size(); ++i)
    std::erase_if(rows_.pages[i].events, [&](const event_batch& event) {
      if (!goes(event))
        return false;
      withdraw(event);
      events_->set(event.first_offset, std::nullopt);
      rows_.touch(i);
      return true;
    });
}

void spill_store::erase_if(const predicate& goes) {
  for (size_t i = 0; i < rows_.pages.size(); ++i)
    for (auto& event : rows_.pages[i].events) {
      if (event.empty() || !goes(event))
        continue;
      withdraw(event);
      auto erased = std::exchange(event, {});
      event.first_offset = erased.first_offset;
      publish(event);
      rows_.touch(i);
    }
}

void spill_store::publish(const event_batch& event) {
  ++size_;
  bytes_ += memory_of_copy(event);
  node_bytes_ += memory_of_copy(event);
  events_->set(event.first_offset, event);
}

void spill_store::withdraw(const event_batch& event) {
  --size_;
  bytes_ -= memory_of_copy(event);
  node_bytes_ -= memory_of_copy(event);
}

} // namespace eventd::actors
