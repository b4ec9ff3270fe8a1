// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/log/scrubber/scrubber.hpp"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <utility>

#include "storage/log/records.hpp"
#include "storage/rocks/on_disk.hpp"
#include "storage/rocks/row_kinds.hpp"
#include "storage/state/scrub.hpp"
#include "storage/state/shard_state.hpp"

namespace eventd::actors {

namespace {

using std::chrono::milliseconds;

/// Between two pieces, each a tenth of what a second may have. Unit: ms.
constexpr int64_t piece_ms = 100;
constexpr uint64_t piece_bytes = limits::scrub_bytes_a_s / 10;

} // namespace

void scrubber_state::init(pointer self, scrubber_wiring wiring) {
  self_ = self;
  wiring_ = std::move(wiring);
  auto mark
    = storage::load_scrub_mark(wiring_.data_dir, wiring_.database->unique_id());
  if (mark.shard < wiring_.database->shards())
    resume(mark);
  // A time in the future came from a wrong clock.
  auto paused_ms = wiring_.wall_ms() - static_cast<int64_t>(mark.ended_ms);
  auto left_ms
    = mark.ended_ms == 0 ? 0 : limits::scrub_pause_ms - std::abs(paused_ms);
  go_on(std::max(left_ms, limits::scrub_first_ms));
}

/// The mark stores no key, because keys may hold users' text. So the rows of
/// one kind and shard are read from their beginning.
void scrubber_state::resume(const storage::scrub_mark& mark) {
  marked_bytes_ = bytes_ = mark.bytes;
  kind_ = mark.kind;
  shard_ = shard_id{static_cast<uint32_t>(mark.shard)};
  if (mark.next.value == 0)
    return;
  begin_shard();
  next_ = mark.next;
  applied_ = std::min(applied_, mark.applied);
  std::erase_if(channels_, [&](const auto& x) { return x.id > mark.channel; });
  if (!channels_.empty() && channels_.back().id == mark.channel)
    channels_.back().next = mark.offset;
}

void scrubber_state::store_position() {
  marked_bytes_ = bytes_;
  auto part = channels_.empty() ? channel_part{} : channels_.back();
  storage::store_scrub_mark(wiring_.data_dir, wiring_.database->unique_id(),
                            {0, bytes_, kind_, shard_.value,
                             begun_ ? next_ : raft_index{}, applied_, part.id,
                             part.next});
}

void scrubber_state::count(uint64_t bytes) {
  bytes_ += bytes;
  wiring_.stats->scrubbed_bytes.fetch_add(bytes, std::memory_order_relaxed);
}

void scrubber_state::go_on(int64_t after_ms) {
  self_->delayed_send(self_, milliseconds(after_ms), atom::tick_v);
}

void scrubber_state::look() {
  if (bytes_ - marked_bytes_ >= wiring_.mark_bytes)
    store_position();
  if (kind_ < storage::row_kinds.size())
    return look_at_kind(piece_bytes);
  if (!begun_)
    begin_shard();
  if (next_ <= applied_)
    return look_at_records(piece_bytes);
  if (!channels_.empty())
    return look_at_rows(piece_bytes);
  next_shard();
}

/// Stops at a range's first damage, because more of it needs the same remedy.
void scrubber_state::look_at_kind(uint64_t bytes_max) {
  const auto& kind = storage::row_kinds[kind_];
  if (kind.is_repairable())
    return next_range();
  auto piece = storage::scrub_kind(*wiring_.database, kind, shard_, next_key_,
                                   bytes_max);
  if (!piece) {
    report(kind, piece.error());
    return next_range();
  }
  count(piece->bytes);
  if (piece->next.empty())
    return next_range();
  next_key_ = std::move(piece->next);
  go_on(piece_ms);
}

void scrubber_state::report(const storage::row_kind& kind, const failure& why) {
  using storage::row_owner;
  auto line = std::string{"the rows of "} + kind.name
              + " cannot be read: " + why.detail;
  // A lack of file descriptors, for example, is no reason to give up the data.
  if (!storage::tells_of_damage(why))
    return wiring_.note(line);
  if (kind.owner == row_owner::schedule) {
    // The MENDER keeps trying, and logs the outcome.
    self_->request(wiring_.mender, caf::infinite, atom::mend_v, shard_)
      .then([](uint64_t) {}, [](const caf::error&) {});
  } else {
    self_->send(wiring_.mender, atom::report_v, shard_);
    line += "; eventd cannot repair them. If the other nodes are healthy, "
            "start this one with an empty data directory";
  }
  // One block can hold rows of several kinds and shards.
  if (why == ec::corrupt_store && !bad_blocks_.insert(why.detail).second)
    return;
  wiring_.stats->corrupt_records.fetch_add(1, std::memory_order_relaxed);
  wiring_.note("damage: " + line);
}

/// Goes on with this kind in the next shard, or with the next kind.
void scrubber_state::next_range() {
  ++shard_;
  if (shard_.value == wiring_.database->shards()) {
    shard_ = {};
    ++kind_;
  }
  next_key_.clear();
  go_on(1);
}

void scrubber_state::begin_shard() {
  begun_ = true;
  next_ = raft_index{1};
  applied_ = {};
  channels_.clear();
  // `look_at_kind` reports damage in these rows.
  if (auto applied = storage::load_index(*wiring_.database,
                                         storage::state_row::applied, shard_))
    applied_ = *applied;
  auto rows = storage::shard_state::channel_rows(*wiring_.database, shard_);
  if (!rows)
    return;
  for (const auto& x : *rows)
    if (!x.in_memory)
      channels_.push_back({x.id, x.start});
  std::ranges::sort(channels_, {}, &channel_part::id);
}

void scrubber_state::next_shard() {
  begun_ = false;
  shard_ = shard_ + 1;
  if (shard_.value < wiring_.database->shards())
    return go_on(piece_ms);
  end_pass();
}

void scrubber_state::end_pass() {
  if (damages_ > 0)
    wiring_.note("damage: " + std::to_string(damages_)
                 + " damaged places were found in one pass through all logs");
  storage::scrub_mark pause;
  if (bytes_ >= wiring_.long_pass_bytes)
    pause.ended_ms = static_cast<uint64_t>(wiring_.wall_ms());
  if (marked_bytes_ > 0)
    storage::store_scrub_mark(wiring_.data_dir, wiring_.database->unique_id(),
                              pause);
  marked_bytes_ = bytes_ = damages_ = 0;
  bad_blocks_.clear();
  kind_ = 0;
  shard_ = {};
  tried_.clear();
  wiring_.stats->scrub_passes.fetch_add(1, std::memory_order_relaxed);
  go_on(limits::scrub_pause_ms);
}

void scrubber_state::look_at_records(uint64_t bytes_max) {
  auto x = storage::scrub_records(*wiring_.database, shard_, next_, applied_,
                                  bytes_max);
  // A disk that fails is met by others, who may end the node.
  if (!x)
    return next_shard();
  count(x->bytes);
  next_ = x->next;
  if (!x->damage)
    return go_on(piece_ms);
  if (std::ranges::count(tried_, *x->damage) > 0)
    return pass_by(*x->damage);
  have_mended(damaged_records_from(*x->damage));
}

/// A damaged block costs many neighbouring records, and each repair waits for
/// another node and for the disk. So several are repaired at once.
std::vector<damaged_place>
scrubber_state::damaged_records_from(const damaged_place& first) {
  std::vector<damaged_place> found{first};
  // The other half of the MENDER's room stays free for readers.
  while (found.size() < limits::mends_inflight_max / 2
         && found.back().index < applied_) {
    auto next = found.back().index + 1;
    auto x = storage::scrub_records(*wiring_.database, shard_, next, next,
                                    piece_bytes);
    if (!x || !x->damage)
      break;
    found.push_back(*x->damage);
  }
  return found;
}

void scrubber_state::look_at_rows(uint64_t bytes_max) {
  auto& part = channels_.back();
  auto x = storage::scrub_rows(*wiring_.database, shard_, part.id, part.next,
                               bytes_max);
  if (!x)
    return next_shard();
  count(x->bytes);
  part.next = x->next;
  if (x->damage && std::ranges::count(tried_, *x->damage) > 0)
    return pass_by(*x->damage);
  if (x->damage)
    return have_mended({*x->damage});
  if (x->complete)
    channels_.pop_back();
  // Channels without rows take no time.
  go_on(x->bytes == 0 ? 1 : piece_ms);
}

/// Then it reads the same places again, and passes those that are still
/// damaged.
void scrubber_state::have_mended(const std::vector<damaged_place>& places) {
  tried_ = places;
  open_repairs_ = places.size();
  damages_ += places.size();
  wiring_.stats->corrupt_records.fetch_add(places.size(),
                                           std::memory_order_relaxed);
  auto ended = [this] {
    if (--open_repairs_ == 0)
      go_on(1);
  };
  for (const auto& place : places)
    self_->request(wiring_.mender, caf::infinite, atom::mend_v, place)
      .then([ended](uint64_t) { ended(); },
            [ended](const caf::error&) { ended(); });
}

/// Leaves the damage to the next pass. Without a row of the index, it is not
/// known where the channel's next row begins.
void scrubber_state::pass_by(const damaged_place& place) {
  if (place.index.value != 0)
    next_ = place.index + 1;
  else
    channels_.pop_back();
  go_on(piece_ms);
}

scrubber_actor::behavior_type scrubber(scrubber_state::pointer self,
                                       scrubber_wiring wiring) {
  self->state.init(self, std::move(wiring));
  return {
    [self](atom::tick) { self->state.look(); },
  };
}

} // namespace eventd::actors
