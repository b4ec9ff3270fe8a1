// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/mender/schedule_repair.hpp"

#include <chrono>
#include <utility>

#include "actors/protocol/actor_time.hpp"
#include "storage/log/records.hpp"
#include "storage/model/limits.hpp"
#include "storage/rocks/on_disk.hpp"

namespace eventd::actors {

namespace {

/// Another node reads its whole state before it sends the first piece.
constexpr std::chrono::seconds state_piece_timeout{60};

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
  say_("damage: repairing the waiting events");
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
                                    : "the repair waits: " + problem_}));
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
  problem_ = why;
  if (is_late() && std::exchange(logged_problem_, why) != why)
    say_("damage: the repair of the waiting events waits: " + why);
  refuse_if_late();
  go_on(next, is_late() ? limits::mend_patience_ms : limits::mend_retry_ms);
}

result<raft_index> schedule_repair::applied() const {
  return load_index(*wiring_.database, storage::state_row::applied, shard_);
}

// -- stages -------------------------------------------------------------------

void schedule_repair::begin() {
  if (auto done = rewrite_->begin(); !done)
    return retry(&schedule_repair::begin, done.error().detail);
  shard_ = {};
  go_on(&schedule_repair::read_own);
}

void schedule_repair::read_own() {
  rewrite_->watch();
  auto from = applied();
  if (!from)
    return retry(&schedule_repair::read_own, from.error().detail);
  watched_from_ = *from;
  auto own = storage::read_state(*wiring_.database, shard_);
  auto taken = own ? take_state(*own) : own.error();
  if (taken)
    return go_on(&schedule_repair::write);
  if (storage::tells_of_damage(taken.error()))
    start(shard_);
  peers_ = wiring_.peers();
  if (peers_.empty())
    return retry(&schedule_repair::read_own, "there is no other node");
  // By then, the others have written what this node has applied.
  go_on(&schedule_repair::ask_peer, limits::mend_retry_ms);
}

void schedule_repair::ask_peer() {
  call_address to{.node = peers_.back(),
                  .kind = call_target::reader,
                  .shard = shard_,
                  .repeatable = true};
  state_request what{shard_, fetched_.token, fetched_.bytes.size()};
  self_
    ->request(wiring_.link, state_piece_timeout, atom::call_v, to,
              caf::make_message(atom::fetch_v, what))
    .then([this](const state_chunk& piece) { take_piece(piece); },
          [this](const caf::error& why) { next_peer(from_caf(why).detail); });
}

void schedule_repair::take_piece(const state_chunk& piece) {
  if (fetched_.bytes.empty())
    fetched_ = {piece.token, piece.applied, piece.total, {}};
  if (fetched_.applied < watched_from_)
    return next_peer("it is behind this node");
  if (piece.bytes.empty() || fetched_.total > limits::copied_state_bytes_max)
    return next_peer("its state has a wrong size");
  // Pieces of different states fail the checksum of the whole.
  fetched_.bytes += piece.bytes;
  if (fetched_.bytes.size() < fetched_.total)
    return ask_peer();
  auto whole = std::exchange(fetched_, {});
  if (auto taken = take_state({whole.applied, std::move(whole.bytes)}); !taken)
    return next_peer(taken.error().detail);
  fetched_rows_ += rows_.size();
  go_on(&schedule_repair::write);
}

void schedule_repair::next_peer(const std::string& why) {
  auto node = peers_.back();
  peers_.pop_back();
  fetched_ = {};
  if (!peers_.empty())
    return ask_peer();
  retry(&schedule_repair::read_own,
        "no other node gives an intact copy of shard "
          + std::to_string(shard_.value) + "; node " + std::to_string(node)
          + ": " + why);
}

result<void> schedule_repair::take_state(const storage::copied_state& state) {
  auto all = storage::rows_of_state(shard_, state.bytes);
  if (!all)
    return all.error();
  rows_.clear();
  rows_applied_ = state.applied;
  for (auto& row : *all)
    if (row.where.which == storage::family::kind::schedule
        && row.what == storage::row_change::kind::put)
      rows_.emplace_back(std::move(row.key), std::move(row.value));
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
  ++shard_;
  go_on(shard_.value < wiring_.database->shards() ? &schedule_repair::read_own
                                                  : &schedule_repair::finish);
}

void schedule_repair::finish() {
  if (auto done = rewrite_->finish(); !done)
    return retry(done.error() == ec::overloaded ? &schedule_repair::finish
                                                : &schedule_repair::begin,
                 done.error().detail);
  rewrite_ = nullptr;
  problem_.clear();
  damaged_.clear();
  on_change_();
  wiring_.stats->mended_records += fetched_rows_;
  say_("damage: the waiting events are repaired, with "
       + std::to_string(fetched_rows_) + " rows from other nodes");
  for (auto& promise : std::exchange(promises_, {}))
    promise.deliver(fetched_rows_);
}

} // namespace eventd::actors
