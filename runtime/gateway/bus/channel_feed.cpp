// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/channel_feed.hpp"

#include <boost/asio/post.hpp>

#include "runtime/gateway/bus/bus.hpp"
#include "runtime/gateway/bus/event_json.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

/// Pages are small, because one turn of the I/O thread copies a page to many
/// readers.
constexpr uint32_t page_events_max = 512;
constexpr uint64_t page_bytes_max = uint64_t{64} << 10;

/// After this many readers, the thread writes to their sockets and serves other
/// connections.
constexpr size_t readers_per_turn = 64;

/// The most cached encodings of an event. A further one replaces the last.
constexpr size_t encodings_max = 4;

} // namespace

feed_page::feed_page(actors::read_result read,
                     std::optional<uint32_t> partition, uint64_t erases)
  : read_(std::move(read)), erases_(erases), partition_(partition) {
  for (size_t batch = 0; batch < read_.batches.size(); ++batch) {
    bytes_ += read_.batches[batch].records().size();
    for (size_t i = 0; i < read_.batches[batch].size(); ++i)
      items_.push_back({batch, i, {}, {}});
  }
}

event_view feed_page::event(size_t i) const {
  return read_.batches[items_[i].batch][items_[i].index];
}

log_offset feed_page::offset(size_t i) const {
  return read_.batches[items_[i].batch].first_offset + items_[i].index;
}

const std::string& feed_page::json(size_t i) {
  auto& entry = items_[i];
  if (entry.json.empty())
    event_json{read_.batches[entry.batch], partition_}.append_line(entry.json,
                                                                   entry.index);
  return entry.json;
}

std::string& feed_page::encoded(size_t i, std::string_view form, int variant) {
  auto& all = items_[i].encodings;
  for (auto& x : all)
    if (x.variant == variant && x.form == form)
      return x.bytes;
  if (all.size() == encodings_max)
    all.pop_back();
  all.push_back({std::string{form}, variant, {}});
  return all.back().bytes;
}

task<result<channel_feed::page_ptr>>
channel_feed::follow(const feed_place& at, wakeup& wake,
                     std::function<bool(feed_page&)> take) {
  reader self;
  self.take = std::move(take);
  self.wake = &wake;
  readers one;
  one.push_back(self);
  add(at, one);
  co_await wake.wait();
  self.unlink();
  co_return std::move(self.last);
}

void channel_feed::add(const feed_place& at, readers& more) {
  auto [entry, is_new] = waiting_.try_emplace(at);
  entry->second.splice(entry->second.end(), more);
  if (is_new) // It asks an actor, so it cannot end at once.
    spawn(bus_.context(), run(at));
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
  auto due = std::move(waiting_.extract(at).mapped());
  // The remaining readers continue together, so they share the next read, too.
  readers staying;
  auto has_large_event = page && (*page)->bytes() > 2 * page_bytes_max;
  for (size_t served = 1; !due.empty(); ++served) {
    auto& waiter = due.front();
    due.pop_front();
    if (page && waiter.take(**page)) {
      staying.push_back(waiter);
    } else {
      waiter.last = page;
      waiter.wake->notify();
    }
    if (has_large_event || served % readers_per_turn == 0)
      co_await net::post(bus_.context(), use_task);
  }
  if (staying.empty())
    co_return;
  at.next = std::max(at.next, (*page)->next());
  add(at, staying);
}

result<void> check_same_log(const result<actors::read_result>& page,
                            incarnation epoch,
                            std::optional<uint32_t> partition) {
  // Only an engine's log can become shorter within an epoch.
  if (page ? page->epoch != epoch
           : page.error() == ec::offset_out_of_range && !partition)
    return failure{ec::epoch_mismatch, "the channel was created again",
                   "epoch"};
  return {};
}

task<result<channel_feed::page_ptr>> channel_feed::read(const feed_place& at) {
  actors::read_request request{at.next, page_events_max, page_bytes_max};
  auto erases = bus_.shared().wiring.erases();
  auto found = co_await bus_.read(at.channel, request, at.index);
  EVENTD_CO_TRY(check_same_log(found, at.epoch, at.partition));
  if (!found)
    co_return found.error();
  co_return std::make_shared<feed_page>(std::move(*found), at.partition,
                                        erases);
}

} // namespace eventd::runtime
