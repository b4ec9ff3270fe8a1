// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/log/mender/schedule_repair.hpp"

#include <chrono>
#include <utility>

#include "actors/base/clock/actor_time.hpp"
#include "actors/log/replica/state_fetch.hpp"
#include "storage/log/records.hpp"
#include "storage/model/limits.hpp"
#include "storage/model/try.hpp"
#include "storage/rocks/on_disk.hpp"
#include "storage/state/schedule_rows.hpp"

namespace eventd::actors {

namespace {

/// The rows may use half of the reserve, because only the end of the repair
/// frees the old files. RocksDB writes each row twice.
bool fits_on_disk(const storage::schedule_rewrite::rows& rows,
                  storage::disk_reserve& reserve) {
  reserve.free_now();
  if (!reserve.low())
    return true;
  uint64_t bytes = limits::disk_reserve_bytes / 2;
  for (const auto& [key, value] : rows)
    bytes += 2 * (key.size() + value.size());
  return !reserve.is_below(bytes);
}

/// An older node sends its whole state, which counts as the last page.
result<storage::waiting_page>
page_or_state(shard_id shard, const std::string& from, std::string_view bytes) {
  if (storage::is_page(bytes))
    return storage::open_page(shard, from, bytes);
  auto rows = EVENTD_TRY(storage::rows_of_state(shard, bytes));
  return storage::waiting_page{std::move(rows), std::nullopt};
}

} // namespace

schedule_repair::schedule_repair(mender_actor::pointer self,
                                 const mender_wiring& wiring,
                                 std::function<void(const std::string&)> say,
                                 std::function<void()> on_change)
  : self_(self), wiring_(wiring), say_(std::move(say)),
    on_change_(std::move(on_change)) {}

void schedule_repair::start(shard_id shard) {
  if (damaged_.insert(shard).second)
    on_change_();
  start();
}

void schedule_repair::start() {
  if (rewrite_)
    return;
  rewrite_ = std::make_unique<storage::schedule_rewrite>(*wiring_.database);
  started_ms_ = clock_ms(self_);
  fetched_rows_ = 0;
  logged_problem_.clear();
  say_("damage: repairing the delayed events");
  go_on(&schedule_repair::begin);
}

caf::result<uint64_t> schedule_repair::await(shard_id shard) {
  start(shard);
  auto promise = self_->make_response_promise<uint64_t>();
  promises_.push_back(promise);
  refuse_if_late();
  return promise;
}

void schedule_repair::check() {
  if (storage::schedule_rewrite::is_needed(*wiring_.database))
    start();
  refuse_if_late();
}

bool schedule_repair::is_late() const {
  return clock_ms(self_) - started_ms_ >= limits::mend_patience_ms;
}

void schedule_repair::refuse_if_late() {
  if (!is_late())
    return;
  for (auto& promise : std::exchange(promises_, {}))
    promise.deliver(to_caf(failure{
      ec::timeout, problem_.empty() ? "the repair is under way"
                                    : "the repair is blocked: " + problem_}));
}

void schedule_repair::go_on(stage next, int64_t after_ms) {
  next_ = next;
  if (after_ms == 0)
    self_->send(self_, atom::copy_v);
  else
    self_->delayed_send(self_, std::chrono::milliseconds{after_ms},
                        atom::copy_v);
}

void schedule_repair::retry(stage next, const std::string& why) {
  // Any page may have to wait for a moment.
  auto is_stuck = !std::exchange(problem_, why).empty() && is_late();
  if (is_stuck && std::exchange(logged_problem_, why) != why)
    say_("damage: the repair of the delayed events is blocked: " + why);
  refuse_if_late();
  go_on(next, is_stuck ? limits::mend_patience_ms : limits::mend_retry_ms);
}

result<raft_index> schedule_repair::applied() const {
  return load_index(*wiring_.database, storage::state_row::applied, shard_);
}

// -- stages -------------------------------------------------------------------

void schedule_repair::begin() {
  if (auto done = rewrite_->begin(); !done)
    return retry(&schedule_repair::begin, done.error().detail);
  shard_ = {};
  page_key_ = storage::first_page_key(shard_);
  go_on(&schedule_repair::read_own);
}

void schedule_repair::read_own() {
  rewrite_->watch();
  auto from = storage::load_ahead(*wiring_.database, shard_);
  if (!from)
    return retry(&schedule_repair::read_own, from.error().detail);
  watched_from_ = *from;
  auto own = storage::read_page(*wiring_.database, shard_, page_key_,
                                watched_from_, limits::copy_chunk_bytes);
  auto taken = own ? take_page(*own) : own.error();
  if (taken)
    return go_on(&schedule_repair::write);
  if (taken.error() == ec::conflict)
    return retry(&schedule_repair::read_own,
                 "this node is receiving a snapshot");
  if (storage::tells_of_damage(taken.error()))
    start(shard_);
  peers_ = wiring_.peers();
  if (peers_.empty())
    return retry(&schedule_repair::read_own, "there is no other node");
  // By then, the others have written what this node has applied.
  go_on(&schedule_repair::ask_peer, limits::mend_retry_ms);
}

void schedule_repair::ask_peer() {
  state_request request{.shard = shard_,
                        .part = state_part::waiting,
                        .applied_min = watched_from_,
                        .from = page_key_,
                        .bytes_max = limits::copy_chunk_bytes};
  fetch_state(self_, wiring_.link, peers_.back(),
              state_pieces{std::move(request)},
              [this](const result<storage::copied_state>& page) {
                auto taken = page ? take_page(*page) : page.error();
                if (!taken)
                  return next_peer(taken.error().detail);
                fetched_rows_ += rows_.size();
                go_on(&schedule_repair::write);
              });
}

void schedule_repair::next_peer(const std::string& why) {
  auto node = peers_.back();
  peers_.pop_back();
  if (!peers_.empty())
    return ask_peer();
  retry(&schedule_repair::read_own,
        "no other node gives an intact copy of shard "
          + std::to_string(shard_.value) + "; node " + std::to_string(node)
          + ": " + why);
}

/// Computes the hashes from the events, so damaged hashes need no other node.
result<void> schedule_repair::take_page(const storage::copied_state& copy) {
  auto page = EVENTD_TRY(page_or_state(shard_, page_key_, copy.bytes));
  auto prefix = state_key(storage::state_row::by_time, shard_);
  rows_.clear();
  for (auto& row : page.rows) {
    if (row.where.which != storage::family::kind::schedule
        || row.what != storage::row_change::kind::put
        || !row.key.starts_with(prefix))
      continue;
    auto event = EVENTD_TRY(
      storage::decode_scheduled(row.key, std::exchange(row.value, {})));
    std::vector<storage::row_change> both;
    storage::schedule_rows{shard_, storage::channel_of_key(row.key), both}.put(
      event);
    for (auto& x : both)
      rows_.emplace_back(std::move(x.key), std::move(x.value));
  }
  rows_applied_ = copy.applied;
  next_page_key_
    = page.next && page.next->starts_with(prefix) ? page.next : std::nullopt;
  return {};
}

void schedule_repair::write() {
  auto reached = applied();
  if (!reached || *reached < rows_applied_)
    return retry(&schedule_repair::write, reached
                                            ? "this node is behind the others"
                                            : reached.error().detail);
  if (wiring_.reserve && !rows_.empty()
      && !fits_on_disk(rows_, *wiring_.reserve))
    return retry(&schedule_repair::write, "the disk is nearly full");
  if (auto done = rewrite_->put_some(rows_); !done)
    return retry(&schedule_repair::read_own, done.error().detail);
  problem_.clear();
  if (!rows_.empty())
    return go_on(&schedule_repair::write);
  rows_.shrink_to_fit();
  if (!next_page_key_)
    ++shard_;
  page_key_ = next_page_key_.value_or(storage::first_page_key(shard_));
  go_on(shard_.value < wiring_.database->shards() ? &schedule_repair::read_own
                                                  : &schedule_repair::finish);
}

void schedule_repair::finish() {
  if (auto done = rewrite_->finish(); !done)
    return retry(&schedule_repair::begin, done.error().detail);
  rewrite_ = nullptr;
  problem_.clear();
  damaged_.clear();
  on_change_();
  wiring_.stats->mended_records += fetched_rows_;
  say_("damage: the delayed events are repaired, with "
       + std::to_string(fetched_rows_) + " rows from other nodes");
  for (auto& promise : std::exchange(promises_, {}))
    promise.deliver(fetched_rows_);
}

} // namespace eventd::actors
