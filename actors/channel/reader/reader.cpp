// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/reader/reader.hpp"

#include <chrono>

#include "actors/base/clock/actor_time.hpp"
#include "actors/channel/index/fingerprint_reader.hpp"
#include "actors/channel/index/index_reader.hpp"
#include "storage/log/records.hpp"
#include "storage/model/limits.hpp"
#include "storage/read/channel_reader.hpp"
#include "storage/rocks/on_disk.hpp"
#include "storage/rocks/reclaim.hpp"
#include "storage/state/mend.hpp"
#include "storage/state/schedule_rows.hpp"
#include "storage/state/waiting_copy.hpp"

namespace eventd::actors {

namespace {

log_chunk chunk_of(storage::copied_entries part) {
  return {part.next, std::move(part.indexes), std::move(part.records),
          std::move(part.idx_keys), std::move(part.idx_values)};
}

std::string channel_label(const channel_info& x) {
  return x.namespace_name + "/" + x.name;
}

storage::channel_reader log_of(const reader_state& state,
                               const channel_info& channel) {
  return {*state.database, channel.shard, channel.id, channel_label(channel)};
}

fingerprint_reader fingerprints_of(const reader_state& state,
                                   const channel_info& channel) {
  return {*state.database, state.index.get(), state.entries.get(), channel};
}

/// Counts damage in the state or the waiting events, and passes the result on.
template <class T>
result<T> count_damage(node_stats& stats, result<T> x) {
  if (!x && (x.error() == ec::corrupt_record || x.error() == ec::corrupt_store))
    stats.corrupt_records.fetch_add(1, std::memory_order_relaxed);
  return x;
}

} // namespace

result<read_result> reader_state::read(const stored_read_request& x) {
  std::optional<raft_index> applied;
  if (x.may_lag) {
    auto index = storage::load_index(*database, storage::state_row::applied,
                                     x.channel.shard);
    if (!index)
      return index.error();
    applied = *index;
  }
  read_result y;
  y.epoch = x.channel.epoch;
  y.end = x.end;
  auto erased = database->rules().erased(x.channel.shard, x.channel.id);
  auto what = x.what;
  y.next = what.from;
  if (erased.version() < x.erased_version)
    return y;
  if (x.may_lag)
    what.from = std::min(erased.skip(what.from), x.end);
  storage::channel_reader log{*database, x.channel.shard, x.channel.id,
                              channel_label(x.channel), entries.get()};
  // Subscriptions and queues ask for less, and often read the same entries.
  if (!what.lookup && what.bytes_max > limits::read_ahead_bytes_max)
    log.expect_one_pass(what.bytes_max);
  auto next = index_reader{index.get(), log, x.channel.id, tail.get()}.read(
    what, x.end, y.batches, applied, x.needs_index);
  if (!next)
    return next.error();
  y.next = *next;
  erased.remove_from(y.batches);
  y.erased.offsets = std::move(erased);
  for (const auto& batch : y.batches)
    stats->follower_reads += x.may_lag ? batch.size() : 0;
  return y;
}

result<log_chunk> reader_state::fetch(shard_id shard, raft_index from,
                                      raft_index upto,
                                      uint64_t bytes_max) const {
  auto part = storage::read_for_copy(*database, shard, from, upto, bytes_max);
  if (!part)
    return part.error();
  return chunk_of(std::move(*part));
}

result<log_chunk> reader_state::give(const damaged_place& place) const {
  auto part = storage::read_for_mending(*database, place);
  if (!part)
    return part.error();
  return chunk_of(std::move(*part));
}

result<trim_plan> reader_state::retain(const channel_info& channel,
                                       const channel_settings& settings,
                                       channel_time now,
                                       const erased_space& erased) const {
  auto from = log_of(*this, channel);
  storage::retention_limits keep{
    static_cast<uint64_t>(settings.retention_age_ms), settings.retention_bytes,
    settings.retention_events, settings.keep_from};
  keep.erased_bytes_from
    = [&erased](log_offset first) { return erased.bytes_from(first); };
  auto point = from.retain(keep, now);
  if (!point)
    return point.error();
  trim_plan plan{point->start, point->bytes_below, point->time.wall};
  plan.age_ms = age_ms(point->time, now);
  if (plan.start.value > 0)
    if (auto last = from.place_of(log_offset{plan.start.value - 1});
        last && *last)
      plan.removed_until = (*last)->row.stored_at;
  return plan;
}

template <class T>
caf::result<T> reader_state::answer(std::function<result<T>()> read) {
  auto x = read();
  if (x)
    return std::move(*x);
  if (x.error() == ec::corrupt_record)
    stats->corrupt_records.fetch_add(1, std::memory_order_relaxed);
  if (!x.error().damage)
    return to_caf(x.error());
  auto promise = self->make_response_promise<T>();
  mend_and_repeat<T>(std::move(read), promise, x.error(),
                     limits::mends_a_read_max);
  return promise;
}

template <class T>
void reader_state::mend_and_repeat(std::function<result<T>()> read,
                                   caf::typed_response_promise<T> promise,
                                   failure why, int mends_left) {
  if (!why.damage || mends_left == 0) {
    promise.deliver(to_caf(why));
    return;
  }
  mend(
    *why.damage,
    [this, read, promise, why, mends_left](uint64_t) mutable {
      auto x = read();
      if (x)
        promise.deliver(std::move(*x));
      else if (x.error().damage == why.damage)
        promise.deliver(to_caf(x.error()));
      else
        mend_and_repeat<T>(read, promise, x.error(), mends_left - 1);
    },
    // The damage itself says more than why nobody could mend it.
    [promise, why](const caf::error&) mutable {
      promise.deliver(to_caf(why));
    });
}

template <class Done, class Failed>
void reader_state::mend(const damaged_place& place, Done done, Failed failed) {
  if (mender) {
    self->request(mender, caf::infinite, atom::mend_v, place)
      .then(std::move(done), std::move(failed));
    return;
  }
  auto rows = storage::rows_from_own_log(*database, place);
  if (!rows)
    return failed(to_caf(rows.error()));
  storage::write_job job;
  job.rows = std::move(*rows);
  self->request(log_writer, caf::infinite, atom::write_v, std::move(job))
    .then(std::move(done), std::move(failed));
}

caf::result<schedule_page>
reader_state::read_waiting(const schedule_query& what) const {
  auto page = count_damage(*stats, storage::read_schedule(*database, what));
  if (page || !storage::tells_of_damage(page.error()))
    return to_caf(std::move(page));
  auto why = page.error();
  why.detail = "waiting events are damaged: " + why.detail;
  if (!mender) {
    why.detail += "; start with --salvage to keep what is readable";
    return to_caf(why);
  }
  auto promise = self->make_response_promise<schedule_page>();
  self->request(mender, caf::infinite, atom::mend_v, what.shard)
    .then(
      [this, what, promise](uint64_t) mutable {
        if (auto again = storage::read_schedule(*database, what))
          promise.deliver(std::move(*again));
        else
          promise.deliver(to_caf(again.error()));
      },
      [why, promise](const caf::error& delay) mutable {
        why.detail += "; " + from_caf(delay).detail;
        promise.deliver(to_caf(why));
      });
  return promise;
}

result<void> reader_state::make_room() {
  auto idle = std::chrono::milliseconds(limits::state_copy_idle_ms);
  auto now = self->clock().now();
  std::erase_if(copies, [&](const copy& x) { return x.read_at + idle < now; });
  uint64_t bytes = 0;
  for (const auto& x : copies)
    bytes += x.state.bytes.size();
  if (copies.size() >= limits::state_copies_max
      || bytes > limits::state_copies_bytes_max)
    return failure{ec::overloaded,
                   "other nodes are copying too much from this one"};
  return {};
}

result<storage::copied_state>
reader_state::read_part(const state_request& what) const {
  if (what.shard.value >= database->shards())
    return failure{ec::invalid_request, "there is no such shard"};
  if (what.part != state_part::waiting) {
    auto ok = storage::check_applied(*database, what.shard, what.applied_min);
    return ok ? storage::read_state(*database, what.shard, what.part)
              : ok.error();
  }
  auto page
    = storage::read_page(*database, what.shard, what.from, what.applied_min,
                         std::min(what.bytes_max, limits::read_bytes_max));
  if (page)
    stats->copies.pin_log(what.shard, clock_ms(self));
  return page;
}

result<state_chunk> reader_state::fetch_state(const state_request& what) {
  auto token = what.token;
  if (token == 0) {
    // A page is sent at once, so nothing of it is kept.
    auto is_page = what.part == state_part::waiting;
    if (auto done = make_room(); !done && !is_page)
      return done.error();
    auto made = count_damage(*stats, read_part(what));
    if (!made && mender && storage::tells_of_damage(made.error()))
      self->send(mender, atom::report_v, what.shard);
    if (!made)
      return made.error();
    // The row of the vote begins with the term, which no applied entry exceeds.
    auto term = storage::load_index(*database, storage::state_row::hard_state,
                                    what.shard);
    if (!term)
      return term.error();
    if (what.term_max.value != 0 && term->value > what.term_max.value)
      return failure{ec::conflict,
                     "the other node's state is from a later term"};
    if (auto size = made->bytes.size(); is_page)
      return state_chunk{0, made->applied, size, std::move(made->bytes)};
    copies.push_back({next_token++, what.shard, std::move(*made), {}});
    token = copies.back().token;
  }
  for (auto x = copies.begin(); x != copies.end(); ++x) {
    if (x->token != token || x->shard != what.shard)
      continue;
    x->read_at = self->clock().now();
    const auto& state = x->state;
    if (what.offset > state.bytes.size())
      return failure{ec::offset_out_of_range,
                     "the offset is beyond the end of the state"};
    state_chunk part{token, state.applied, state.bytes.size(),
                     state.bytes.substr(what.offset, limits::copy_chunk_bytes)};
    if (what.offset + part.bytes.size() == part.total)
      copies.erase(x);
    else // The other node may never ask again.
      run_after(self, limits::state_copy_idle_ms + 1,
                [this] { (void)make_room(); });
    return part;
  }
  return failure{ec::not_found, "this copy of the state is no longer kept"};
}

namespace {

caf::result<storage::index_run> answer_rows(reader_state& state,
                                            const rows_query& what) {
  return state.answer<storage::index_run>([&state, what] {
    return fingerprints_of(state, what.channel).read_rows(what);
  });
}

caf::result<next_block> answer_block(reader_state& state,
                                     const block_query& what) {
  return state.answer<next_block>([&state, what] {
    return fingerprints_of(state, what.window.channel).make_block(what);
  });
}

caf::result<storage::measured_erasures>
answer_sizes(reader_state& state, const channel_info& channel,
             const erased_query& what) {
  return state.answer<storage::measured_erasures>([&state, channel, what] {
    return log_of(state, channel).measure(what.offsets, what.from);
  });
}

reader_actor::behavior_type
reader_behavior(reader_actor::stateful_pointer<reader_state> self) {
  return {
    [self](atom::read, const stored_read_request& x) {
      return self->state.answer<read_result>(
        [self, x] { return self->state.read(x); });
    },
    [self](atom::locate, const channel_info& channel, log_time when,
           log_offset first, log_offset end) {
      return self->state.answer<log_offset>(
        [=] { return log_of(self->state, channel).locate(when, first, end); });
    },
    [self](atom::plan_trim, const channel_info& channel,
           const channel_settings& settings, channel_time now,
           const erased_space& erased) {
      return self->state.answer<trim_plan>(
        [=] { return self->state.retain(channel, settings, now, erased); });
    },
    [self](atom::read, const channel_info& channel, const erased_query& what) {
      return answer_sizes(self->state, channel, what);
    },
    [self](atom::plan_dedup, const window_query& what) {
      return fingerprints_of(self->state, what.channel).plan_window(what);
    },
    [self](atom::read, const rows_query& what) {
      return answer_rows(self->state, what);
    },
    [self](atom::read, const block_query& what) {
      return answer_block(self->state, what);
    },
    [self](atom::fetch, shard_id shard, raft_index from, raft_index upto,
           uint64_t bytes_max) {
      return self->state.answer<log_chunk>(
        [=] { return self->state.fetch(shard, from, upto, bytes_max); });
    },
    [self](atom::fetch, const state_request& x) {
      return to_caf(self->state.fetch_state(x));
    },
    [self](atom::fetch_row, const damaged_place& place) {
      return to_caf(self->state.give(place));
    },
    [self](atom::read, const schedule_query& what) {
      return self->state.read_waiting(what);
    },
    [self](atom::load, shard_id shard)
      -> caf::result<std::shared_ptr<storage::shard_state>> {
      auto x = storage::shard_state::load(*self->state.database, shard);
      if (!x)
        return to_caf(x.error());
      return std::make_shared<storage::shard_state>(std::move(*x));
    },
    [self](atom::records, shard_id shard, raft_index first, raft_index last,
           uint64_t bytes_max) {
      return self->state.answer<std::vector<storage::log_record>>([=] {
        return storage::read_records(*self->state.database, shard, first, last,
                                     bytes_max);
      });
    },
  };
}

} // namespace

reader_actor::behavior_type
reader(reader_actor::stateful_pointer<reader_state> self,
       const storage::database* database, std::shared_ptr<node_stats> stats,
       mender_actor mender, log_writer_actor log_writer,
       std::shared_ptr<storage::entry_cache> entries,
       storage::index_ptr index,
       std::shared_ptr<const storage::tail_cache> tail) {
  self->state.self = self;
  self->state.database = database;
  self->state.stats = std::move(stats);
  self->state.mender = std::move(mender);
  self->state.log_writer = std::move(log_writer);
  self->state.entries = std::move(entries);
  self->state.index = std::move(index);
  self->state.tail = std::move(tail);
  return reader_behavior(self);
}

} // namespace eventd::actors
