// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/channel_follower.hpp"

#include <algorithm>

#include "actors/base/protocol/partition.hpp"
#include "actors/channel/event_hasher.hpp"
#include "runtime/gateway/bus/bus.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

/// More than a connection can ever use, and far from an overflow.
constexpr uint64_t endless_credit = uint64_t{1} << 62;

/// The size of a page that a follower reads for itself, because it is behind.
constexpr uint32_t catch_up_events = 512;
constexpr uint64_t catch_up_bytes = uint64_t{64} << 10;

} // namespace

channel_follower::channel_follower(bus& on, std::string channel,
                                   actors::event_filter filter,
                                   std::optional<uint64_t> credit)
  : bus_(on), at_{std::move(channel), {}, {}}, takes_all_(filter.takes_all()),
    lookup_(actors::lookup_of(filter)), filter_(std::move(filter)),
    credit_(credit.value_or(endless_credit)), wake_(on.context()) {}

void channel_follower::add_credit(uint64_t events) {
  if (credit_ == 0)
    wake_.notify();
  credit_ = std::min(credit_ + events, endless_credit);
}

void channel_follower::end() {
  has_ended_ = true;
  wake_.notify();
}

void channel_follower::end_at(log_offset stop) {
  stop_ = std::min(stop_, stop);
  if (at_.next >= stop_)
    end();
}

task<result<void>> channel_follower::open(position from,
                                          std::optional<uint64_t> epoch,
                                          std::optional<uint32_t> partition) {
  std::string whole{actors::whole_name(at_.channel)};
  EVENTD_CO_ASSIGN(auto log,
                   co_await bus_.find_start(whole, partition, from, epoch));
  named_ = partition;
  if (log.partition && log.moved_to > 0)
    second_partition_ = actors::partition_name(whole, 1);
  const auto& status = log.status;
  EVENTD_CO_ASSIGN(auto next, co_await bus_.find_offset(log.key, status, from));
  gap_ = epoch && *epoch != status.info.epoch.value ? "epoch"
         : next < status.earliest                   ? "trimmed"
                                                    : "";
  if (gap_.empty() && next > status.end)
    co_return beyond_the_end(next, status.end);
  filter_.forget();
  account_.removed
    = removed_from_range(from, next, status.earliest, status.removed_until_ms);
  known_end_ = status.end;
  at_ = {log.key, status.info.epoch, gap_.empty() ? next : status.earliest,
         log.partition, log.index};
  co_return result<void>{};
}

void channel_follower::take_over(feed_place at, log_offset stop,
                                 bool has_skipped, log_offset end) {
  known_end_ = end;
  at_ = std::move(at);
  stop_ = stop;
  has_skipped_ = has_skipped;
}

task<result<void>> channel_follower::run(downstream& to) {
  for (;;) {
    auto done = co_await run_until_failure(to);
    if (done)
      co_return done;
    EVENTD_CO_TRY(co_await recover(done.error()));
  }
}

bool channel_follower::goes_on(const downstream& to) const {
  return !has_ended_ && at_.next < stop_ && to.is_open();
}

task<result<void>> channel_follower::run_until_failure(downstream& to) {
  auto on_page = [this, &to](feed_page& page) { return take(to, page); };
  while (goes_on(to)) {
    if (misses_a_partition())
      co_return failure{ec::epoch_mismatch, "partitions were added"};
    if (credit_ == 0) {
      co_await wake_.wait();
    } else if (!to.has_room()) {
      co_await to.wait_for_room();
    } else if (awaited_bytes_ > 0) {
      co_await to.wait_for_memory(std::exchange(awaited_bytes_, 0));
    } else if (std::exchange(lacks_verdict_, false)) {
      co_await wake_.wait_ms(actors::filter_retry_ms);
    } else if (lookup_ && !at_.partition
               && at_.next + catch_up_events < known_end_) {
      EVENTD_CO_TRY(co_await catch_up(to));
    } else if (auto page = co_await bus_.feed().follow(at_, wake_, on_page);
               !page) {
      co_return page.error();
    } else if (*page) {
      co_await send_rest(to, **page);
    }
  }
  co_return result<void>{};
}

task<result<void>> channel_follower::catch_up(downstream& to) {
  actors::read_request request{at_.next, catch_up_events, catch_up_bytes,
                               nullptr,  lookup_,         stop_};
  auto erases = bus_.shared().wiring.erases();
  auto read = co_await bus_.read(at_.channel, request, at_.index);
  EVENTD_CO_TRY(check_same_log(read, at_.epoch, at_.partition));
  if (!read)
    co_return read.error();
  known_end_ = read->end;
  feed_page page{std::move(*read), at_.partition, erases};
  if (!take(to, page))
    co_await send_rest(to, page);
  co_return result<void>{};
}

/// Returns whether it has sent the whole page, and can take the next at once.
bool channel_follower::take(downstream& to, feed_page& page) {
  if (!goes_on(to))
    return false;
  auto is_done = send(to, page);
  to.flush();
  return is_done && credit_ > 0 && goes_on(to) && to.has_room()
         && !misses_a_partition();
}

bool channel_follower::misses_a_partition() const {
  return !second_partition_.empty() && bus_.known(second_partition_);
}

task<> channel_follower::send_rest(downstream& to, feed_page& page) {
  auto kept_until_ms = bus_.now_ms() + feed_page::kept_ms;
  while (goes_on(to) && at_.next < page.next()) {
    if (lacks_verdict_) {
      auto has_run = co_await bus_.run_filter(filter_, page.read(), at_.next);
      lacks_verdict_ = !has_run;
    }
    if (lacks_verdict_ || awaited_bytes_ > 0 || !to.has_room())
      co_return;
    if (credit_ == 0) {
      co_await wake_.wait_ms(feed_page::kept_ms);
      // A node that is cut off hears of no erase.
      if (credit_ == 0 || bus_.now_ms() >= kept_until_ms)
        co_return;
    }
    if (page.is_outdated(bus_.shared().wiring.erases()))
      co_return;
    take(to, page);
  }
}

/// Each reader gets its own copy of an event, so readers take turns with a
/// large one. They hold no memory while they wait.
bool channel_follower::find_memory(downstream& to, const event_view& event) {
  auto bytes = event.record().size() / 3 * 4; // As base64.
  if (bytes <= limits::small_body_bytes_max || to.reserve_memory(bytes))
    return true;
  awaited_bytes_ = bytes;
  return false;
}

/// Without a filter or an engine, only an erase leaves a hole.
void channel_follower::skip_to(log_offset next) {
  if (takes_all_ && !at_.partition)
    account_.erased += next - at_.next;
  at_.next = next;
}

/// A live read has no end at which it could tell of an absent name.
void channel_follower::look_for_misspelling() {
  const auto& names = filter_.names();
  if (names.misses >= actors::live_misses_min
      && !std::exchange(has_judged_names_, true) && !names.absent().empty())
    account_.add(
      {.filter_errors = names.misses, .filter_error = names.problem()});
}

/// Sends the events from `at_` on. Returns false if it lacks credit, space in
/// the send buffer, memory or the filter's verdict.
bool channel_follower::send(downstream& to, feed_page& page) {
  filter_.begin_turn();
  auto is_idle = page.next() <= at_.next;
  for (size_t i = 0; i < page.size() && !has_ended_ && page.offset(i) < stop_;
       ++i) {
    if (page.offset(i) < at_.next)
      continue;
    if (credit_ == 0 || !to.has_room())
      return false;
    skip_to(page.offset(i));
    auto verdict = filter_.verdict(page.event(i), at_.next);
    if (!verdict) {
      lacks_verdict_ = true;
      return false;
    }
    auto matches = *verdict == actors::filter_verdict::match;
    if (matches && !find_memory(to, page.event(i)))
      return false;
    if (*verdict == actors::filter_verdict::error)
      account_.count_error(filter_, page.event(i), at_.next);
    else if (*verdict == actors::filter_verdict::unknown)
      look_for_misspelling();
    has_skipped_ = !matches || account_.filter_errors + account_.erased > 0;
    if (matches) {
      --credit_;
      on_event(page, i);
    }
    at_.next = at_.next + 1;
  }
  if (auto end = std::min(page.next(), stop_); at_.next < end && !has_ended_) {
    skip_to(end);
    has_skipped_ = true;
  }
  // No further page may come that could carry the count of erased events.
  auto is_last_chance = account_.erased > 0 && at_.next >= page.read().end;
  if (has_skipped_ && !has_ended_
      && (bus_.now_s() >= told_s_ || is_last_chance)) {
    told_s_ = bus_.now_s() + 1;
    has_skipped_ = false;
    on_skipped();
  }
  if (is_idle && !has_ended_)
    on_idle();
  return true;
}

task<result<void>> channel_follower::follow_move() {
  EVENTD_CO_ASSIGN(auto sealed, co_await bus_.status_of(at_.channel));
  if (sealed.partitions == 0)
    co_return failure{ec::not_ready, "this node has not heard of the move yet"};
  if (named_ ? *named_ != 0 : sealed.partitions > 1)
    co_return actors::end_of_sealed_log(sealed.end, sealed.partitions);
  auto named = named_;
  EVENTD_CO_TRY(co_await open({position::kind::earliest}, {}, 0));
  named_ = named;
  if (!named)
    second_partition_
      = actors::partition_name(actors::whole_name(at_.channel), 1);
  gap_ = at_.next.value > 0 ? "trimmed" : "";
  if (!has_ended_)
    gap_.empty() ? on_moved() : on_gap();
  co_return result<void>{};
}

task<result<void>> channel_follower::recover(failure why) {
  if (why.reason == actors::log_has_moved) {
    auto moved = co_await follow_move();
    if (moved)
      co_return moved;
    why = moved.error();
  } else if (why == ec::offset_trimmed || why == ec::epoch_mismatch
             || why == ec::offset_out_of_range) {
    position from{position::kind::offset, at_.next.value};
    auto found = co_await open(from, at_.epoch.value, named_);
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
