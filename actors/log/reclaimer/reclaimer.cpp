// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/log/reclaimer/reclaimer.hpp"

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "storage/codec/key.hpp"
#include "storage/log/records.hpp"
#include "storage/model/assert.hpp"
#include "storage/model/limits.hpp"
#include "storage/rocks/reclaim.hpp"
#include "storage/rocks/row_kinds.hpp"
#include "storage/state/schedule_rows.hpp"
#include "storage/state/waiting_copy.hpp"

namespace eventd::actors {

namespace {

/// How often it looks whether the disk is full.
constexpr int64_t look_ms = 1'000;

/// How long it waits before it tries again what failed.
constexpr int64_t retry_ms = 5'000;

/// How often it looks for small files.
constexpr int64_t merge_look_ms = 5'000;

/// An erasure waits so long for a backup or a copy that uses old files, and
/// looks so often. Then it fails.
constexpr int64_t erasure_wait_ms = 60'000;
constexpr int64_t erasure_look_ms = 250;

/// On a tight disk the write-ahead log is given back if it has this much. Less
/// is enough when even accepted work may have to wait.
constexpr uint64_t write_ahead_bytes_min = uint64_t{16} << 20;
constexpr uint64_t spent_write_ahead_bytes_min = uint64_t{1} << 20;

/// `idx` is rewritten as a whole, so it waits until this share of all logs was
/// given back, and at least so much.
constexpr uint64_t index_divisor = 4;
constexpr uint64_t index_bytes_min = uint64_t{64} << 20;

/// The rows of waiting events are rewritten if their files take twice as much
/// as they do, and this much more. It looks so often.
constexpr uint64_t schedule_slack_bytes = uint64_t{16} << 20;
constexpr int64_t schedule_look_ms = 10'000;
/// On a full disk, it is enough that so much has stopped waiting.
constexpr uint64_t schedule_garbage_bytes_min = uint64_t{8} << 20;

} // namespace

void reclaimer_state::init(pointer self, reclaimer_wiring wiring) {
  self_ = self;
  wiring_ = std::move(wiring);
  if (wiring_.reserve)
    self_->send(self_, atom::tick_v);
}

bool reclaimer_state::is_full() {
  if (!wiring_.reserve)
    return false;
  wiring_.reserve->free_now();
  return wiring_.reserve->low();
}

bool reclaimer_state::want(shard_id shard) {
  auto is_first = wanted_.empty();
  wanted_.insert(shard);
  return is_first;
}

void reclaimer_state::look() {
  auto now = clock_ms(self_);
  if (wiring_.reserve && now >= next_look_ms_) {
    next_look_ms_ = now + look_ms;
    self_->delayed_send(self_, std::chrono::milliseconds(look_ms),
                        atom::tick_v);
  }
  note_fullness();
  // What no shard asks for, because it is little, counts on a full disk.
  if (was_full_ && wiring_.database->rules().version() != seen_version_)
    for (uint32_t i = 0; i < wiring_.database->shards(); ++i)
      wanted_.insert(shard_id{i});
  if (!wanted_.empty() && now >= next_try_ms_)
    give_back();
  if (now >= next_schedule_ms_)
    shrink_schedule();
  if (now >= next_merge_ms_ && !is_full())
    merge_small_files();
}

/// Tells the log when the disk gets full, and when it has space again.
void reclaimer_state::note_fullness() {
  if (!wiring_.reserve)
    return;
  if (is_full() && !was_full_) {
    was_full_ = true;
    given_back_ = 0;
    seen_version_ = 0;
    schedule_overhead_bytes_.reset();
    next_schedule_ms_ = 0;
    wiring_.warn(wiring_.reserve->describe());
  } else if (was_full_ && wiring_.reserve->has_plenty()) {
    was_full_ = false;
    reported_.clear();
    wiring_.warn("the disk has space again: "
                 + storage::in_mib(wiring_.reserve->free_now()) + " free, "
                 + storage::in_mib(given_back_) + " given back");
  }
}

void reclaimer_state::report(std::string text) {
  if (wiring_.reserve)
    wiring_.reserve->set_progress(text);
  if (text.empty() || text == reported_)
    return;
  wiring_.warn(text);
  reported_ = std::move(text);
}

void reclaimer_state::show_progress() {
  if (wiring_.reserve)
    wiring_.reserve->set_progress("giving space back, "
                                  + storage::in_mib(given_back_) + " so far");
}

/// Brings what is hidden into files, because only these can be given back. On a
/// tight disk that frees the write-ahead log, too.
void reclaimer_state::write_memory() {
  auto& database = *wiring_.database;
  result<void> done;
  auto is_low = is_full();
  auto before = database.write_ahead_bytes();
  if (const auto& reserve = wiring_.reserve;
      reserve && reserve->is_tight()
      && before >= (reserve->spent() ? spent_write_ahead_bytes_min
                                     : write_ahead_bytes_min)) {
    done = database.flush();
    given_back_ += before - std::min(before, database.write_ahead_bytes());
  } else if (!is_low) {
    for (auto shard : wanted_)
      if (done)
        done = database.flush(storage::log_family(shard));
  }
  if (!done)
    report("cannot write RocksDB's memtables to disk: " + done.error().detail);
}

void reclaimer_state::give_back() {
  auto& database = *wiring_.database;
  auto version = database.rules().version();
  write_memory();
  std::vector<storage::reclaim_step> steps;
  for (auto shard : std::exchange(wanted_, {}))
    for (const auto& x :
         storage::plan_reclaim(shard, database.log_files(shard)))
      steps.push_back(x);
  storage::sort_steps(steps);
  lacking_ = 0;
  if (!steps.empty())
    show_progress();
  auto before = given_back_;
  for (const auto& x : steps)
    if (x.pays || is_full())
      carry_out(x);
  shrink_index();
  if (wanted_.empty()) {
    seen_version_ = version;
    report("");
  } else if (given_back_ != before) {
    // There is more room for what did not fit.
    self_->send(self_, atom::tick_v);
  } else {
    next_try_ms_ = clock_ms(self_) + retry_ms;
    if (lacking_ != 0)
      report("giving space back waits for " + storage::in_mib(lacking_)
             + " of free disk");
  }
}

void reclaimer_state::carry_out(const storage::reclaim_step& x) {
  auto& database = *wiring_.database;
  if (wiring_.reserve) {
    auto needed = x.drops ? 0 : x.needs + storage::left_free_bytes;
    if (wiring_.reserve->free_now() < needed) {
      lacking_ = lacking_ == 0 ? needed : std::min(lacking_, needed);
      wanted_.insert(x.shard);
      return;
    }
  }
  auto log = storage::log_family(x.shard);
  auto first = storage::log_key(x.first);
  auto last = storage::log_key(x.last);
  auto before = database.disk_bytes(log);
  auto done = x.drops ? database.drop_files(log, first, last)
                      : database.compact(log, first, last);
  auto after = database.disk_bytes(log);
  given_back_ += before - std::min(before, after);
  index_overdue_ += before - std::min(before, after);
  if (x.gains != 0)
    show_progress();
  if (done || done.error() == ec::shutting_down)
    return;
  // A damaged file stays damaged: it waits until something else is asked for.
  if (done.error() != ec::corrupt_store)
    wanted_.insert(x.shard);
  report("giving space back failed: " + done.error().detail);
}

/// A shard that hides nothing never asks, but still gets a file at each flush.
void reclaimer_state::merge_small_files() {
  auto& database = *wiring_.database;
  for (uint32_t i = 0; i < database.shards(); ++i) {
    shard_id shard{i};
    auto bytes = database.disk_bytes(storage::log_family(shard));
    if (std::exchange(merged_bytes_[shard], bytes) == bytes)
      continue;
    for (const auto& x :
         storage::plan_reclaim(shard, database.log_files(shard, nullptr)))
      carry_out(x);
  }
  next_merge_ms_ = clock_ms(self_) + merge_look_ms;
}

/// Removes the rows of hidden events from `idx`.
void reclaimer_state::shrink_index() {
  auto& database = *wiring_.database;
  uint64_t logs = 0;
  for (uint32_t i = 0; i < database.shards(); ++i)
    logs += database.disk_bytes(storage::log_family(shard_id{i}));
  if (is_full()
      || index_overdue_ < std::max(index_bytes_min, logs / index_divisor))
    return;
  // If it fails, the rows take their space until the next time.
  (void)database.compact(family_of(storage::row_owner::channel), "",
                         std::string(13, '\xff'));
  index_overdue_ = 0;
}

/// Removes the rows of events that wait no more. RocksDB would leave them until
/// others are written.
void reclaimer_state::shrink_schedule() {
  auto& database = *wiring_.database;
  next_schedule_ms_
    = clock_ms(self_) + (was_full_ ? look_ms : schedule_look_ms);
  auto where = family_of(storage::row_owner::schedule);
  auto stored = database.disk_bytes(where);
  if (stored < schedule_garbage_bytes_min)
    return;
  uint64_t live = 0;
  auto add = [&live](const std::string&, storage::byte_reader in) {
    live += storage::decode_totals(in).bytes;
  };
  for (uint32_t i = 0; i < database.shards(); ++i)
    if (!each_row(database, storage::state_row::schedule, shard_id{i}, add))
      return;
  auto is_copying = storage::has_pages_ahead(database);
  auto pays = !is_copying && stored >= 2 * live + schedule_slack_bytes;
  // It may be negative, because tables store keys in less than `live` counts.
  auto overhead = static_cast<int64_t>(stored - live);
  auto& least = schedule_overhead_bytes_;
  if (least)
    least = std::min(*least, overhead);
  auto has_garbage
    = !least
      || std::cmp_greater_equal(overhead - *least, schedule_garbage_bytes_min);
  auto needed
    = std::min(live, storage::row_compaction_bytes) + storage::left_free_bytes;
  if ((!pays && !(has_garbage && is_full()))
      || (is_full() && wiring_.reserve->free_now() < needed))
    return;
  auto done = database.compact(where, "", "\xff");
  if (done)
    least = static_cast<int64_t>(database.disk_bytes(where) - live);
  else
    next_schedule_ms_ = clock_ms(self_) + schedule_look_ms;
  if (!done && done.error() != ec::shutting_down)
    report("giving space back failed: " + done.error().detail);
}

caf::result<bool> reclaimer_state::erase() {
  EVENTD_ASSERT(!erasure_);
  erasure_.emplace(*wiring_.database);
  erased_ = self_->make_response_promise<bool>();
  self_->send(self_, atom::erase_v, atom::tick_v);
  return erased_;
}

void reclaimer_state::continue_erasure() {
  if (!erasure_)
    return;
  erasure_->step(wiring_.reserve ? wiring_.reserve->free_now() : UINT64_MAX);
  auto outcome = erasure_->outcome();
  if (!erasure_->is_done()) {
    if (erasure_->waits_for().empty()) {
      erasure_moved_ms_ = clock_ms(self_);
      return self_->send(self_, atom::erase_v, atom::tick_v);
    }
    if (clock_ms(self_) < erasure_moved_ms_ + erasure_wait_ms)
      return self_->delayed_send(self_,
                                 std::chrono::milliseconds(erasure_look_ms),
                                 atom::erase_v, atom::tick_v);
    if (outcome)
      outcome = failure{ec::conflict, erasure_->waits_for()};
  }
  erasure_.reset();
  auto answer = [promise = erased_, outcome]() mutable {
    if (outcome)
      promise.deliver(true);
    else
      promise.deliver(to_caf(outcome.error()));
  };
  if (!wiring_.indexer)
    return answer();
  self_->request(wiring_.indexer, caf::infinite, atom::erase_v)
    .then([answer](bool) mutable { answer(); },
          [promise = erased_](const caf::error& why) mutable {
            promise.deliver(why);
          });
}

caf::result<bool> reclaimer_state::complete_erasure(int64_t began_ms) {
  auto done = storage::erasure::complete(*wiring_.database, began_ms);
  if (!done)
    return to_caf(done.error());
  return true;
}

reclaimer_actor::behavior_type reclaimer(reclaimer_state::pointer self,
                                         reclaimer_wiring wiring) {
  self->state.init(self, std::move(wiring));
  return {
    [self](atom::reclaim, shard_id shard, raft_index) {
      if (self->state.want(shard))
        self->send(self, atom::tick_v);
    },
    [self](atom::erase) { return self->state.erase(); },
    [self](atom::erased, int64_t began_ms) {
      return self->state.complete_erasure(began_ms);
    },
    [self](atom::erase, atom::tick) { self->state.continue_erasure(); },
    [self](atom::tick) { self->state.look(); },
  };
}

} // namespace eventd::actors
