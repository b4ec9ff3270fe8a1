// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/read_ahead.hpp"

#include <optional>
#include <utility>

#include <boost/asio/post.hpp>

#include "runtime/base/net/wakeup.hpp"

namespace eventd::runtime {

namespace {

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
  fetch(bus& via, actors::read_request what)
    : request(std::move(what)), changed(via.context()),
      memory(via.shared().budget(memory_pool::responses)) {}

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
    if (!*piece || try_hold(pinned_bytes(**piece)))
      co_await changed.wait_for([this] { return is_dropped; },
                                wakeup::clock::now() + lifetime);
    if (!is_awaited)
      piece.reset();
    memory.set(0);
  }

  const actors::read_request request;
  wakeup changed;
  byte_budget::charge memory;
  std::optional<result<actors::read_result>> piece;
  bool is_running = true;
  bool is_awaited = false;
  bool is_dropped = false;
};

read_ahead::read_ahead(bus& via, std::string channel,
                       std::shared_ptr<actors::read_index> index,
                       std::chrono::milliseconds lifetime)
  : bus_(via), channel_(std::move(channel)), index_(std::move(index)),
    lifetime_(lifetime) {}

void read_ahead::drop() {
  if (auto last = std::exchange(fetch_, nullptr)) {
    last->is_dropped = true;
    last->changed.notify();
  }
}

task<result<actors::read_result>>
read_ahead::read(actors::read_request request) {
  is_slow_ = answered_at_ && wakeup::clock::now() - *answered_at_ > lifetime_;
  std::optional<result<actors::read_result>> piece;
  if (fetch_ && fetch_->request.from == request.from
      && fetch_->request.events_max == request.events_max) {
    fetch_->is_awaited = true;
    while (fetch_->is_running)
      co_await fetch_->changed.wait();
    piece = std::move(fetch_->piece);
  }
  drop();
  if (!piece)
    piece = co_await bus_.read(channel_, std::move(request), index_);
  answered_at_ = wakeup::clock::now();
  co_return std::move(*piece);
}

task<> read_ahead::prefetch(actors::read_request request) {
  drop();
  auto next = std::make_shared<fetch>(bus_, request);
  if (is_slow_ || !next->try_hold(request.bytes_max))
    co_return;
  fetch_ = next;
  spawn(bus_.context(),
        next->run(bus_.read(channel_, request, index_), lifetime_), next);
  // The CHANNEL usually runs on this thread, but only between two handlers.
  co_await net::post(bus_.context(), frameless);
}

} // namespace eventd::runtime
