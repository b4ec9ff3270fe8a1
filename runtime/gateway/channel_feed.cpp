// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/channel_feed.hpp"

#include "runtime/gateway/event_text.hpp"
#include "runtime/gateway/owner.hpp"

namespace eventd::runtime {

namespace {

/// All readers of a page get their copy in one turn of the I/O thread.
constexpr uint32_t page_events_max = 512;
constexpr uint64_t page_bytes_max = uint64_t{64} << 10;

} // namespace

feed_page::feed_page(actors::read_result read) : read_(std::move(read)) {
  for (size_t batch = 0; batch < read_.batches.size(); ++batch)
    for (size_t i = 0; i < read_.batches[batch].size(); ++i)
      items_.push_back({batch, i, {}});
}

event_view feed_page::event(size_t i) const {
  return read_.batches[items_[i].batch][items_[i].index];
}

const std::string& feed_page::json(size_t i) {
  auto& x = items_[i];
  if (x.json.empty()) {
    append_events(x.json, read_format::ndjson,
                  read_.batches[x.batch].slice(x.index, x.index + 1),
                  read_.epoch);
    x.json.pop_back();
  }
  return x.json;
}

task<result<channel_feed::page_ptr>> channel_feed::next(const feed_place& at,
                                                        wakeup& reader) {
  auto [entry, is_new] = fetches_.try_emplace(at);
  if (is_new)
    entry->second = std::make_shared<fetch>();
  auto shared = entry->second;
  if (is_new)
    spawn(context_, run(at)); // It asks an actor, so it cannot end at once.
  shared->readers.insert(&reader);
  co_await reader.wait();
  shared->readers.erase(&reader);
  co_return shared->page;
}

task<> channel_feed::run(feed_place at) {
  auto page = co_await read(at);
  if (page && (*page)->size() == 0) {
    auto end = co_await await(at);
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
  auto found = co_await ask_channel<actors::read_result>(
    routes_, asks_, at.channel, actors::atom::read_v, what);
  if (!found)
    co_return found.error();
  if (found->epoch != at.epoch)
    co_return failure{ec::epoch_mismatch, "the channel was created again",
                      "epoch"};
  co_return std::make_shared<feed_page>(std::move(*found));
}

task<result<log_offset>> channel_feed::await(const feed_place& at) {
  auto route = co_await routes_.find(asks_, at.channel);
  if (!route)
    co_return route.error();
  actors::await_request what{at.next, limits::heartbeat_ms};
  co_return co_await asks_.wait_for(limits::ask_timeout_s, route->channel,
                                    actors::atom::await_v, what);
}

} // namespace eventd::runtime
