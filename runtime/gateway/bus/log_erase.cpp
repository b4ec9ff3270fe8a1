// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/log_erase.hpp"

#include <algorithm>
#include <utility>

#include "actors/channel/event_hasher.hpp"
#include "actors/kind/queues/queues.hpp"
#include "runtime/base/net/clock.hpp"
#include "runtime/gateway/bus/inquiries.hpp"
#include "runtime/gateway/bus/later.hpp"
#include "runtime/gateway/bus/queue_view.hpp"
#include "storage/codec/key.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

/// A commit is due at one of these. The read that reaches it may add more.
constexpr size_t committed_offsets
  = actors::erased_offsets_max - limits::read_events_max;
constexpr size_t committed_key_bytes = size_t{1} << 20;

/// The search steps over this many damaged events of a log, and then ends.
constexpr uint64_t damaged_events_max = 20'000;

} // namespace

void log_erase::note(const result<void>& outcome) {
  if (!outcome && !log_.problem)
    log_.problem = outcome.error();
}

task<> log_erase::run(bool is_first_pass) {
  const auto& queues = bus_.shared().wiring.queue_view;
  auto is_queue = queues && log_.object->kind == &actors::queue_kind;
  if (log_.has_own_log() && (!is_queue || queues->has_log(*log_.object))) {
    auto found = co_await bus_.find_log(log_.key, std::nullopt);
    if (!found)
      co_return note(found.error());
    found_ = std::move(*found);
    if (log_.epoch.value_or(found_->status.info.epoch)
        != found_->status.info.epoch)
      co_return note(failure{
        ec::epoch_mismatch,
        "the channel was created again or restored from a backup; its epoch is "
          + std::to_string(found_->status.info.epoch.value),
        "epoch"});
    log_.epoch = request_.epoch = found_->status.info.epoch;
    log_.shard = found_->status.info.shard;
  }
  // A delayed event that becomes due meanwhile is then found in the log.
  if (is_first_pass && !is_queue && selection_.offsets.empty()
      && !log_.object->kind->plural.ends_with("sinks"))
    note(co_await erase_delayed());
  if (found_) {
    note(co_await erase_stored());
    note(co_await erase_spilled());
  }
  // An earlier erase may have ended before it came this far.
  auto has_holes = found_ && found_->status.erased.version.value != 0;
  if (!only_counts_ && has_holes && !found_->status.info.in_memory)
    log_.version = std::max(log_.version, found_->status.erased.version);
  if (is_queue && (is_first_pass || !only_counts_))
    note(co_await erase_in_queue());
  log_.must_tell_followers
    = !only_counts_ && (has_erased_ || (has_holes && is_first_pass));
}

// -- the events ---------------------------------------------------------------

task<result<void>> log_erase::erase_delayed() {
  for (due_key from;;) {
    if (search_.is_over())
      co_return failure{ec::shutting_down, "the search was cut short"};
    EVENTD_CO_ASSIGN(auto page,
                     co_await erase_scheduled(bus_, log_.key, from, {}));
    std::vector<due_key> keys;
    std::function<void()> select = [&] {
      for (const auto& event : page.events)
        if (selector_.selects(event.whole[0], std::nullopt))
          keys.push_back(event.key);
    };
    std::vector<event_batch> wholes;
    wholes.reserve(page.events.size());
    for (const auto& event : page.events)
      wholes.push_back(event.whole);
    co_await bus_.compute(
      actors::filter_job{selector_.filter(), std::move(wholes), {}}.steps(),
      select);
    auto tally = selector_.take_tally();
    log_.delayed_events += only_counts_ ? tally.events : 0;
    tally.events = 0;
    log_.tally.add(tally);
    // New events may push some of the keys off the page.
    while (!only_counts_ && !keys.empty()) {
      EVENTD_CO_ASSIGN(auto gone, co_await erase_scheduled(bus_, log_.key,
                                                           keys.front(), keys));
      log_.delayed_events += gone.events.size();
      for (const auto& event : gone.events) {
        auto whole = std::ranges::lower_bound(page.events, event.key, {},
                                              &actors::listed_event::key);
        keep_keys(
          whole->whole[0], storage::no_offset.value,
          {.log = {}, .wall = log_time{static_cast<uint64_t>(wall_ms())}});
      }
      std::erase_if(keys, [&](const due_key& key) {
        return gone.next == due_key{} || key < gone.next;
      });
      EVENTD_CO_TRY(co_await commit());
    }
    co_await search_.on_searched(page.events.size());
    if (from = page.next; from == due_key{})
      co_return result<void>{};
  }
}

task<result<void>> log_erase::erase_stored() {
  // Delayed events may have become due since the pass began.
  EVENTD_CO_ASSIGN(auto now, co_await bus_.status_of(log_.key));
  auto end = now.end;
  auto ranges = storage::ranges_of_offsets(selection_.offsets);
  if (ranges.empty())
    ranges.push_back({std::exchange(log_.searched_end, end), end});
  else if (ranges.back().end > end)
    co_return failure{ec::offset_out_of_range,
                      "offset " + std::to_string(selection_.offsets.back())
                        + " is beyond the end of the channel",
                      end.value};
  for (auto range : ranges)
    if (auto done = co_await erase_range(range); !done) {
      note(done);
      break;
    }
  co_return co_await commit();
}

/// It comes after the log, because retention may copy an event out meanwhile.
task<result<void>> log_erase::erase_spilled() {
  EVENTD_CO_ASSIGN(auto now, co_await bus_.status_of(log_.key));
  if (now.held.spilled == 0)
    co_return result<void>{};
  auto selection = std::make_shared<actors::erase_selection>(selection_);
  selection->is_dry_run = only_counts_;
  actors::erase_request request{.epoch = request_.epoch, .spilled = selection};
  auto question = bus_.ask_channel<actors::erase_answer, actors::erasing_actor>(
    log_.key, actors::atom::erase_v, request);
  EVENTD_CO_ASSIGN(auto answer, co_await std::move(question));
  log_.tally.add(answer.spilled);
  log_.version = std::max(log_.version, answer.version);
  // An earlier erase may have ended before it told the followers.
  has_erased_ = has_erased_ || !only_counts_;
  co_return result<void>{};
}

task<result<void>> log_erase::erase_range(storage::offset_range range) {
  auto from = range.first;
  auto is_full = false;
  event_visitor look = [&](const event_batch& batch, size_t i) {
    from = batch.first_offset + i + 1;
    if (!selector_.selects(batch[i], batch.first_offset + i) || only_counts_)
      return;
    request_.offsets.push_back(batch.first_offset.value + i);
    keep_keys(batch[i], request_.offsets.back(),
              {batch.logged_at, batch.stored_at});
    types_.note_erased(log_.key, batch[i]);
    is_full = request_.offsets.size() >= committed_offsets
              || key_bytes_ >= committed_key_bytes;
  };
  const auto& filter = selector_.filter();
  auto lookup = actors::lookup_of(filter);
  for (uint64_t damaged = 0; from < range.end;) {
    is_full = false;
    const auto* wanted = filter.takes_all() ? nullptr : &filter;
    auto done = co_await search_.each(*found_, from, range.end, look, lookup,
                                      wanted, &is_full);
    auto tally = selector_.take_tally();
    // Otherwise they count when they are committed.
    tally.events = only_counts_ ? tally.events : 0;
    log_.tally.add(tally);
    if (!done
        && (done.error() != ec::corrupt_record
            || ++damaged > damaged_events_max))
      co_return done;
    note(done);
    if (!done)
      from = std::max(from, log_offset{done.error().offset.value_or(0)}) + 1;
    else if (!is_full)
      break;
    if (is_full)
      EVENTD_CO_TRY(co_await commit());
  }
  if (request_.offsets.size() >= committed_offsets)
    co_return co_await commit();
  co_return result<void>{};
}

/// Notes the keys of an event, in case its sender retries it.
void log_erase::keep_keys(const event_view& event, uint64_t offset,
                          storage::channel_time stored) {
  if (!found_ || found_->status.info.in_memory)
    return;
  const auto& dedup = found_->status.dedup;
  if (dedup.window_ms == 0 && dedup.retry_window_ms == 0)
    return;
  for (auto& key : actors::dedup_keys_of(event)) {
    key_bytes_ += key.size();
    request_.keys.push_back(
      {std::move(key), offset, stored.wall.value, stored.log.value});
  }
}

task<result<void>> log_erase::commit() {
  if (request_.offsets.empty() && request_.keys.empty())
    co_return result<void>{};
  // Afterwards, a repeated erase would not find the events again.
  EVENTD_CO_TRY(co_await types_.blank_noted(bus_));
  auto request = std::exchange(request_, {request_.epoch});
  key_bytes_ = 0;
  // If the answer is lost, the events may be erased all the same.
  has_erased_ = has_erased_ || !request.offsets.empty();
  auto question = bus_.ask_channel<actors::erase_answer, actors::erasing_actor>(
    log_.key, actors::atom::erase_v, request);
  EVENTD_CO_ASSIGN(auto answer, co_await std::move(question));
  log_.tally.events += request.offsets.size();
  log_.forgotten_keys += answer.forgotten_keys;
  log_.version = std::max(log_.version, answer.version);
  co_return result<void>{};
}

task<result<void>> log_erase::erase_in_queue() {
  auto selection = selection_;
  selection.is_dry_run = only_counts_;
  const auto& queues = *bus_.shared().wiring.queue_view;
  auto attempt = [&] { return queues.erase_in(bus_, log_.object, selection); };
  EVENTD_CO_ASSIGN(auto tally,
                   co_await find_owner<actors::erase_tally>(attempt));
  // A queue in memory is searched whole in each pass.
  if (tally.filter_errors > 0 && log_.tally.filter_errors > 0 && !found_)
    tally.filter_errors = 0;
  log_.tally.add(tally);
  co_return result<void>{};
}

} // namespace eventd::runtime
