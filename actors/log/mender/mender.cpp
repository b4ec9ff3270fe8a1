// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/log/mender/mender.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <caf/actor_cast.hpp>
#include <caf/message.hpp>

#include "storage/codec/key.hpp"
#include "storage/rocks/on_disk.hpp"
#include "storage/rocks/reclaim.hpp"
#include "storage/state/mend.hpp"
#include "storage/state/scrub.hpp"
#include "storage/state/shard_state.hpp"

namespace eventd::actors {

namespace {

using std::chrono::milliseconds;

constexpr milliseconds damage_check_interval{5'000};

/// Damage that is left is looked at this often, because it may go away.
constexpr int64_t unrepaired_retry_ms = 30'000;

/// Further damaged places are forgotten until somebody reads them again.
constexpr size_t unrepaired_places_max = 1'024;

bool has_damaged_rows(const storage::database& db,
                      const storage::row_kind& kind, shard_id shard) {
  std::string next;
  do {
    auto piece = storage::scrub_kind(db, kind, shard, next, UINT64_MAX);
    if (!piece)
      return storage::tells_of_damage(piece.error());
    next = std::move(piece->next);
  } while (!next.empty());
  return false;
}

/// Whether another try may end otherwise.
bool may_change(const failure& why) {
  return is_unavailable(why) || why == ec::unreachable || why == ec::timeout
         || why == ec::overloaded || why == ec::conflict;
}

} // namespace

void mender_state::init(pointer self, mender_wiring wiring) {
  self_ = self;
  wiring_ = std::move(wiring);
  waiting_events_ = std::make_unique<schedule_repair>(
    self, wiring_, [this](const std::string& line) { say(line); },
    [this] { tell_map(); });
  check();
}

// -- damage that is left ------------------------------------------------------

void mender_state::tell_map() {
  auto damaged = waiting_events_->damaged();
  for (const auto& [k, x] : unrepaired_)
    damaged.insert(x.shard);
  for (shard_id shard; shard.value < wiring_.map->shards(); ++shard)
    wiring_.map->set_damaged(shard, damaged.contains(shard)
                                      || damaged_states_.contains(shard));
}

void mender_state::remember(const damaged_place& place) {
  const auto& db = *wiring_.database;
  auto holds_it = [&](shard_id shard) {
    if (place.index.value != 0)
      return shard == place.shard;
    auto row = storage::shard_state::channel_row_of(db, shard, place.channel);
    return row && row->has_value();
  };
  unrepaired_.erase(key_of(place));
  for (shard_id shard; shard.value < db.shards(); ++shard)
    if (unrepaired_.size() < unrepaired_places_max && holds_it(shard))
      unrepaired_[key_of(place)]
        = {place, shard, clock_ms(self_) + unrepaired_retry_ms};
  tell_map();
}

void mender_state::check_state(shard_id shard) {
  auto is_damaged_in = [&](storage::row_owner owner) {
    return std::ranges::any_of(storage::row_kinds, [&](const auto& kind) {
      return kind.owner == owner
             && has_damaged_rows(*wiring_.database, kind, shard);
    });
  };
  if (!damaged_states_.contains(shard)
      && !waiting_events_->damaged().contains(shard)
      && is_damaged_in(storage::row_owner::schedule))
    waiting_events_->start(shard);
  if (is_damaged_in(storage::row_owner::shard)
      || is_damaged_in(storage::row_owner::replica))
    damaged_states_[shard] = clock_ms(self_) + unrepaired_retry_ms;
  else
    damaged_states_.erase(shard);
  tell_map();
}

void mender_state::check() {
  self_->delayed_send(self_, damage_check_interval, atom::check_v);
  waiting_events_->check();
  auto now_ms = clock_ms(self_);
  // Both loops change their maps, so they walk copies.
  for (auto states = damaged_states_; const auto& [shard, retry_ms] : states)
    if (retry_ms <= now_ms)
      check_state(shard);
  // Half of the room stays free for readers.
  for (auto places = unrepaired_; const auto& [k, x] : places)
    if (x.retry_ms <= now_ms && !works_.contains(k)
        && works_.size() < limits::mends_inflight_max / 2)
      start(x.place);
}

// -- entries, and rows of the index -------------------------------------------

void mender_state::say(const std::string& line) {
  if (!wiring_.note)
    return;
  say_left_out();
  if (lines_.take(clock_ms(self_)))
    wiring_.note(line);
  else
    arm_timer();
}

void mender_state::say_left_out() {
  if (auto n = lines_.left_out(clock_ms(self_)); n && wiring_.note)
    wiring_.note("damage: " + std::to_string(*n)
                 + " lines were left out in the last minute");
}

/// "default/orders", or the number of a channel that is gone.
std::string mender_state::label_of(channel_id id) const {
  const auto& db = *wiring_.database;
  for (uint32_t i = 0; i < db.shards(); ++i) {
    auto row = storage::shard_state::channel_row_of(db, shard_id{i}, id);
    if (row && *row)
      return (*row)->namespace_name + "/" + (*row)->name;
  }
  return std::to_string(id.value);
}

std::string mender_state::text_of(const damaged_place& x) const {
  auto entry = "shard " + std::to_string(x.shard.value) + ", entry "
               + std::to_string(x.index.value);
  if (x.index.value != 0 && x.count == 0)
    return entry;
  auto place = "channel " + label_of(x.channel) + ", offset "
               + std::to_string(x.first.value);
  return x.index.value == 0 ? "the index row of " + place
                            : entry + " (" + place + ")";
}

mender_state::key mender_state::key_of(const damaged_place& x) {
  if (x.index.value != 0)
    return {x.shard, x.index, {}, {}};
  return {{}, {}, x.channel, x.first};
}

caf::result<uint64_t> mender_state::mend(const damaged_place& place) {
  auto k = key_of(place);
  auto promise = self_->make_response_promise<uint64_t>();
  if (auto found = works_.find(k); found != works_.end()) {
    found->second.promises.push_back(promise);
    return promise;
  }
  auto is_like = [&](const auto& x) {
    const auto& other = x.second.place;
    return (other.index.value == 0) == (place.index.value == 0)
           && (place.index.value == 0 || other.shard == place.shard);
  };
  auto n = std::count_if(works_.begin(), works_.end(), is_like);
  if (static_cast<size_t>(n) >= limits::mends_inflight_max) {
    // An error that is returned is not sent once there is a promise.
    promise.deliver(to_caf(
      failure{ec::overloaded, "too many damaged places are being mended"}));
    return promise;
  }
  works_[k].promises.push_back(promise);
  start(place);
  return promise;
}

void mender_state::start(const damaged_place& place) {
  remember(place);
  auto k = key_of(place);
  auto& x = works_[k];
  x.place = place;
  x.deadline_ms = clock_ms(self_) + limits::mend_patience_ms;
  if (place.index.value != 0)
    ask_term(k);
  else
    begin_round(k);
}

void mender_state::ask_term(const key& k) {
  call_address own;
  own.kind = call_target::replica;
  own.shard = works_.at(k).place.shard;
  auto replica = wiring_.locals->find(own);
  if (!replica) {
    end(k, failure{ec::not_ready, "the shard has not started yet"}, {});
    return;
  }
  self_
    ->request(replica, milliseconds(limits::mend_answer_ms), atom::term_v,
              works_.at(k).place.index)
    .then(
      [this, k](uint64_t term) {
        works_.at(k).term = raft_term{term};
        begin_round(k);
      },
      [this, k](const caf::error& why) { end(k, from_caf(why), {}); });
}

void mender_state::begin_round(const key& k) {
  auto& x = works_.at(k);
  x.nodes = wiring_.peers();
  x.round = {};
  x.resting = false;
  ask_next(k);
}

void mender_state::ask_next(const key& k) {
  auto& x = works_.at(k);
  if (x.nodes.empty()) {
    if (x.round.may_change && clock_ms(self_) < x.deadline_ms) {
      x.resting = true;
      arm_timer();
      return;
    }
    // A damaged block hides whether there was such a row at all.
    if (x.place.index.value == 0 && x.round.is_gone())
      return end(k, uint64_t{0}, {});
    // Neither a reader of its events nor Raft needs this entry.
    if (x.place.index.value != 0 && x.round.is_reclaimed() && x.place.count == 0
        && x.term.value == 0)
      return remove_reclaimed(k);
    end(k, failure{ec::corrupt_record, "no other node has an intact copy"},
        text_of(x.place)
          + " is damaged, and no other node has an intact copy: " + x.why);
    return;
  }
  call_address to;
  to.node = x.nodes.back();
  to.kind = call_target::reader;
  to.shard = x.place.shard;
  to.repeatable = true;
  x.nodes.pop_back();
  self_
    ->request(wiring_.link, milliseconds(limits::mend_answer_ms), atom::call_v,
              to, caf::make_message(atom::fetch_row_v, x.place))
    .then([this, k, node = to.node](log_chunk& part) { take(k, node, part); },
          [this, k, node = to.node](const caf::error& why) {
            refused(k, node, from_caf(why));
          });
}

void mender_state::refused(const key& k, uint64_t node, const failure& why) {
  auto& x = works_.at(k);
  x.why = "node " + std::to_string(node) + ": "
          + (why.detail.empty() ? std::string{name_of(why.code)} : why.detail);
  x.round.may_change = x.round.may_change || may_change(why);
  ++x.round.all;
  if (why == ec::not_found)
    ++x.round.reclaimed;
  else if (why == ec::conflict)
    ++x.round.behind;
  ask_next(k);
}

void mender_state::take(const key& k, uint64_t node, log_chunk& part) {
  auto& x = works_.at(k);
  storage::copied_entries given{
    part.next, std::move(part.indexes), std::move(part.records),
    std::move(part.idx_keys), std::move(part.idx_values)};
  // The other node may not have blanked its erased events yet.
  for (auto& record : given.records)
    if (auto blanked = wiring_.database->rules().blanked(x.place.shard,
                                                         x.place.index, record))
      record = std::move(*blanked);
  auto rows = storage::rows_of_mended(x.place, x.term, given);
  if (!rows)
    return refused(k, node, rows.error());
  write(k, node, std::move(*rows));
}

void mender_state::write(const key& k, uint64_t node,
                         std::vector<storage::row_change> rows) {
  auto n = uint64_t{rows.size()};
  storage::write_job job;
  job.shard = works_.at(k).place.shard;
  job.rows = std::move(rows);
  self_
    ->request(wiring_.log_writer, caf::infinite, atom::write_v, std::move(job))
    .then(
      [this, k, node, n](uint64_t) {
        wiring_.stats->mended_records.fetch_add(n, std::memory_order_relaxed);
        end(k, n,
            text_of(works_.at(k).place)
              + " was damaged, and is mended from node "
              + std::to_string(node));
      },
      [this, k](const caf::error& why) { end(k, from_caf(why), {}); });
}

/// Otherwise the entry would fail each scrub and each copy of the log.
void mender_state::remove_reclaimed(const key& k) {
  const auto& place = works_.at(k).place;
  storage::write_job job;
  job.shard = place.shard;
  job.rows.push_back({storage::row_change::kind::remove,
                      storage::log_family(place.shard),
                      storage::log_key(place.index),
                      {}});
  self_
    ->request(wiring_.log_writer, caf::infinite, atom::write_v, std::move(job))
    .then(
      [this, k](uint64_t) {
        end(k, uint64_t{0},
            text_of(works_.at(k).place)
              + " was damaged, and is removed because all other nodes have "
                "reclaimed it");
      },
      [this, k](const caf::error& why) { end(k, from_caf(why), {}); });
}

void mender_state::end(const key& k, const result<uint64_t>& answer,
                       const std::string& line) {
  auto done = std::move(works_.extract(k).mapped());
  // If all other nodes have given the entry up, nobody needs it any more.
  if (answer || done.round.is_gone()) {
    unrepaired_.erase(k);
    tell_map();
  }
  // A retry that fails again is no news.
  if (!line.empty() && (answer || !done.promises.empty()))
    say(line);
  for (auto& promise : done.promises) {
    if (answer)
      promise.deliver(*answer);
    else
      promise.deliver(to_caf(answer.error()));
  }
}

void mender_state::arm_timer() {
  if (std::exchange(timer_, true))
    return;
  self_->delayed_send(self_, milliseconds(limits::mend_retry_ms), atom::tick_v);
}

void mender_state::tick() {
  timer_ = false;
  say_left_out();
  std::vector<key> rested;
  for (const auto& [k, x] : works_)
    if (x.resting)
      rested.push_back(k);
  for (const auto& k : rested)
    begin_round(k);
  if (lines_.is_open())
    arm_timer();
}

mender_actor::behavior_type mender(mender_state::pointer self,
                                   mender_wiring wiring) {
  self->state.init(self, std::move(wiring));
  return {
    [self](atom::mend, const damaged_place& place) {
      return self->state.mend(place);
    },
    [self](atom::mend, shard_id shard) {
      return self->state.waiting_events().await(shard);
    },
    [self](atom::report, shard_id shard) { self->state.check_state(shard); },
    [self](atom::copy) { self->state.waiting_events().step(); },
    [self](atom::check) { self->state.check(); },
    [self](atom::tick) { self->state.tick(); },
  };
}

} // namespace eventd::actors
