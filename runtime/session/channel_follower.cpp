// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/session/channel_follower.hpp"

#include "runtime/gateway/owner.hpp"
#include "runtime/gateway/positions.hpp"
#include "runtime/gateway/worker.hpp"

namespace eventd::runtime {

namespace {

/// More than a connection can ever use, and far from an overflow.
constexpr uint64_t endless_credit = uint64_t{1} << 62;

/// A page is kept for so long while there is no credit. Later it is read again.
constexpr int64_t page_kept_ms = 1'000;

} // namespace

channel_follower::channel_follower(io_worker& worker, std::string channel,
                                   actors::event_filter filter,
                                   std::optional<uint64_t> credit)
  : worker_(worker), at_{std::move(channel), {}, {}},
    filter_(std::move(filter)), credit_(credit.value_or(endless_credit)),
    wake_(worker.context()) {}

void channel_follower::add_credit(uint64_t events) {
  if (credit_ == 0)
    wake_.notify();
  credit_ = std::min(credit_ + events, endless_credit);
}

void channel_follower::end() {
  has_ended_ = true;
  wake_.notify();
}

task<result<void>> channel_follower::open(position from,
                                          std::optional<uint64_t> epoch) {
  auto status = co_await ask_channel<actors::channel_status>(
    worker_.routes(), worker_.asks(), at_.channel, actors::atom::status_v);
  if (!status)
    co_return status.error();
  auto next = co_await find_offset(worker_.routes(), worker_.asks(),
                                   at_.channel, *status, from);
  if (!next)
    co_return next.error();
  gap_ = epoch && *epoch != status->info.epoch.value ? "epoch"
         : *next < status->earliest                  ? "trimmed"
                                                     : "";
  if (gap_.empty() && *next > status->end)
    co_return beyond_the_end(*next, status->end);
  at_.epoch = status->info.epoch;
  at_.next = gap_.empty() ? *next : status->earliest;
  co_return result<void>{};
}

task<result<void>> channel_follower::run(websocket& socket) {
  while (!has_ended_ && socket.is_open()) {
    if (credit_ == 0) {
      co_await wake_.wait();
    } else if (!socket.has_room()) {
      co_await socket.wait_for_room();
    } else if (auto page = co_await worker_.feed().next(at_, wake_); !page) {
      if (auto ok = co_await get_over(page.error()); !ok)
        co_return ok;
    } else if (*page) {
      co_await send(socket, **page);
    }
  }
  co_return result<void>{};
}

task<> channel_follower::send(websocket& socket, feed_page& page) {
  for (size_t i = 0; i < page.size() && !has_ended_; ++i) {
    if (credit_ == 0)
      co_await wake_.wait_ms(page_kept_ms);
    if (credit_ == 0 || has_ended_ || !socket.has_room())
      co_return;
    has_skipped_ = !filter_.matches(page.event(i));
    if (!has_skipped_) {
      --credit_;
      on_event(page, i);
    }
    at_.next = at_.next + 1;
  }
  if (has_skipped_ && !has_ended_ && worker_.now_s() >= told_s_) {
    told_s_ = worker_.now_s() + 1;
    has_skipped_ = false;
    on_skipped();
  }
}

task<result<void>> channel_follower::get_over(failure why) {
  if (why == ec::offset_trimmed || why == ec::epoch_mismatch
      || why == ec::offset_out_of_range) {
    position from{position::kind::offset, at_.next.value};
    auto found = co_await open(from, at_.epoch.value);
    if (found && !gap_.empty() && !has_ended_)
      on_gap();
    if (found)
      co_return found;
    why = found.error();
  }
  if (!is_retryable(why))
    co_return why;
  co_await wake_.wait_ms(limits::stream_retry_ms);
  co_return result<void>{};
}

} // namespace eventd::runtime
