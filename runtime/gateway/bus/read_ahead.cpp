// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/read_ahead.hpp"

#include <optional>
#include <utility>

#include <boost/asio/post.hpp>

#include "runtime/base/net/wakeup.hpp"

namespace eventd::runtime {

namespace {

constexpr size_t pieces_ahead_max = 3;

/// Returns the size of the buffers that a piece keeps alive.
size_t pinned_bytes(const actors::read_result& piece) {
  size_t bytes = 0;
  const std::string* last = nullptr;
  for (const auto& batch : piece.batches) {
    const auto* buffer = batch.buffer().get();
    if (buffer && buffer != last)
      bytes += buffer->size();
    last = buffer;
  }
  return bytes;
}

} // namespace

/// One read in the background. It may outlast its owner.
struct read_ahead::fetch {
  fetch(read_ahead& reader, actors::read_request what)
    : owner(&reader), request(std::move(what)),
      erases(reader.bus_.shared().wiring.erases()),
      changed(reader.bus_.context()),
      memory(reader.bus_.shared().budget(memory_pool::responses)) {}

  /// Prefetching uses only the first eighth of the pool, and is no reason to
  /// report a shortage.
  bool try_hold(size_t bytes) {
    const auto& pool = memory.budget();
    return pool.used() - memory.bytes() + bytes <= pool.bytes_max() / 8
           && memory.set(bytes);
  }

  void finish() {
    is_running = false;
    changed.notify();
  }

  task<> run(task<result<actors::read_result>> reading,
             std::chrono::milliseconds lifetime) {
    try {
      piece = co_await std::move(reading);
    } catch (...) {
      finish(); // Without a piece, the owner reads by itself.
      throw;
    }
    finish();
    if (owner && (!*piece || try_hold(pinned_bytes(**piece)))) {
      owner->extend();
      co_await changed.wait_for([this] { return owner == nullptr; },
                                wakeup::clock::now() + lifetime);
    }
    if (!is_awaited)
      piece.reset();
    memory.set(0);
  }

  read_ahead* owner; ///< Null once it has taken or dropped this piece.
  const actors::read_request request;
  const uint64_t erases; ///< The node's count when the read began.
  wakeup changed;
  byte_budget::charge memory;
  std::optional<result<actors::read_result>> piece;
  bool is_running = true;
  bool is_awaited = false;
};

read_ahead::read_ahead(bus& via, std::string channel,
                       std::shared_ptr<actors::read_index> index,
                       std::chrono::milliseconds lifetime)
  : bus_(via), channel_(std::move(channel)), index_(std::move(index)),
    lifetime_(lifetime) {}

void read_ahead::drop_first() {
  fetches_.front()->owner = nullptr;
  fetches_.front()->changed.notify();
  fetches_.pop_front();
}

void read_ahead::drop() {
  while (!fetches_.empty())
    drop_first();
}

bool read_ahead::has_begun(const actors::read_request& request) const {
  return !fetches_.empty() && fetches_.front()->request.from == request.from
         && fetches_.front()->request.events_max == request.events_max;
}

task<result<actors::read_result>>
read_ahead::read(actors::read_request request) {
  is_slow_ = answered_at_ && wakeup::clock::now() - *answered_at_ > lifetime_;
  std::optional<result<actors::read_result>> piece;
  if (has_begun(request)) {
    auto& first = *fetches_.front();
    first.is_awaited = true;
    while (first.is_running)
      co_await first.changed.wait();
    if (first.erases == bus_.shared().wiring.erases())
      piece = std::move(first.piece);
  }
  if (piece) {
    drop_first();
  } else {
    drop();
    if (plan_ && !is_slow_)
      request = plan_(request.from).value_or(request);
    piece = co_await bus_.read(channel_, std::move(request), index_);
  }
  answered_at_ = wakeup::clock::now();
  co_return std::move(*piece);
}

/// Without prefetching, the READER and the I/O thread take turns. That leaves a
/// core free, which a publish gets at once.
bool read_ahead::would_delay_publishers() {
  const auto& count_events = bus_.shared().wiring.competing_events;
  if (!count_events)
    return false;
  auto now = wakeup::clock::now();
  auto count = count_events();
  if (std::exchange(competing_events_, count).value_or(count) != count)
    gives_way_until_ = now + lifetime_;
  return now < gives_way_until_;
}

void read_ahead::begin(actors::read_request request) {
  if (is_slow_ || would_delay_publishers())
    return;
  auto next = std::make_shared<fetch>(*this, request);
  if (!next->try_hold(request.bytes_max))
    return;
  fetches_.push_back(next);
  spawn(bus_.context(),
        next->run(bus_.read(channel_, std::move(request), index_), lifetime_),
        next);
}

/// Only the last piece tells where the next begins, so one read runs at a time.
void read_ahead::extend() {
  if (!plan_ || fetches_.size() >= pieces_ahead_max)
    return;
  const auto& last = *fetches_.back();
  if (!last.piece || !*last.piece)
    return;
  const auto& piece = **last.piece;
  if (piece.next > last.request.from && piece.next < piece.end)
    if (auto request = plan_(piece.next))
      begin(std::move(*request));
}

task<> read_ahead::prefetch(actors::read_request request) {
  if (has_begun(request)) {
    extend();
  } else {
    drop();
    begin(std::move(request));
  }
  // The CHANNEL usually runs on this thread, but only between two handlers.
  if (!fetches_.empty())
    co_await net::post(bus_.context(), frameless);
}

} // namespace eventd::runtime
