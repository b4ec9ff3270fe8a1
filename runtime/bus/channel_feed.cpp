// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/bus/channel_feed.hpp"

#include "runtime/bus/bus.hpp"
#include "runtime/bus/event_json.hpp"

namespace eventd::runtime {

namespace {

/// Pages are small, because one turn of the I/O thread copies a page to all of
/// its readers.
constexpr uint32_t page_events_max = 512;
constexpr uint64_t page_bytes_max = uint64_t{64} << 10;

} // namespace

feed_page::feed_page(actors::read_result read,
                     std::optional<uint32_t> partition)
  : read_(std::move(read)), partition_(partition) {
  for (size_t batch = 0; batch < read_.batches.size(); ++batch)
    for (size_t i = 0; i < read_.batches[batch].size(); ++i)
      items_.push_back({batch, i, {}});
}

event_view feed_page::event(size_t i) const {
  return read_.batches[items_[i].batch][items_[i].index];
}

log_offset feed_page::offset(size_t i) const {
  return read_.batches[items_[i].batch].first_offset + items_[i].index;
}

const std::string& feed_page::json(size_t i) {
  auto& x = items_[i];
  if (x.json.empty())
    event_json{read_.batches[x.batch], partition_}.append_line(x.json, x.index);
  return x.json;
}

task<result<channel_feed::page_ptr>> channel_feed::next(const feed_place& at,
                                                        wakeup& reader) {
  auto [entry, is_new] = fetches_.try_emplace(at);
  if (is_new)
    entry->second = std::make_shared<fetch>();
  auto shared = entry->second;
  if (is_new)
    spawn(bus_.context(),
          run(at)); // It asks an actor, so it cannot end at once.
  shared->readers.insert(&reader);
  co_await reader.wait();
  shared->readers.erase(&reader);
  co_return shared->page;
}

task<> channel_feed::run(feed_place at) {
  auto page = co_await read(at);
  if (page && (*page)->next() <= at.next) {
    auto end = co_await bus_.wait_for_events(at.channel, at.next,
                                             limits::heartbeat_ms);
    // After a change of leader, only a read tells whether it is the same log.
    if (end || can_be_found_later(end.error()))
      page = co_await read(at);
    else
      page = end.error();
  }
  auto done = std::move(fetches_.extract(at).mapped());
  done->page = std::move(page);
  for (auto* reader : done->readers)
    reader->notify();
}

task<result<channel_feed::page_ptr>> channel_feed::read(const feed_place& at) {
  actors::read_request what{at.next, page_events_max, page_bytes_max};
  auto found = co_await bus_.read(at.channel, what);
  if (!found)
    co_return found.error();
  if (found->epoch != at.epoch)
    co_return failure{ec::epoch_mismatch, "the channel was created again",
                      "epoch"};
  co_return std::make_shared<feed_page>(std::move(*found), at.partition);
}

} // namespace eventd::runtime
