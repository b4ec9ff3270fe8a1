// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/fingerprint_keeper.hpp"

#include <algorithm>

#include "storage/index/fingerprint_block.hpp"
#include "storage/state/command.hpp"

namespace eventd::actors {

namespace {

/// Blocks expire in batches, so that they need few trims.
constexpr int64_t block_trim_interval_ms = 30'000;

/// On a tight disk, a fingerprint log drops a quarter in each interval, unless
/// it is below this size or this part of all data. That would free too little.
constexpr uint64_t yielding_bytes_min = uint64_t{1} << 20;
constexpr uint64_t yielding_part = 16;

/// A long trim goes in rounds of this many blocks, so it frees space early.
constexpr int round_blocks_max = 4;

/// After reads have failed for this long, a trim goes ahead without the
/// fingerprints of one block. A lack of descriptors or memory gets more time.
constexpr int64_t unreadable_ms_max = 30'000;
constexpr int64_t unready_ms_max = 600'000;

} // namespace

void fingerprint_keeper::start(const channel_place& place) {
  record_ = place.removal;
  exists_ = place.has_fingerprint_log;
}

log_time fingerprint_keeper::unrecorded_until(log_time next) const {
  const auto& rules = host_.settings();
  // The retention may have been raised since the removal. That deserves a
  // warning, unless the window is the default one.
  if (keeps() || rules.limits_size() || rules.retention_age_ms == 0)
    return next;
  auto expired_ms = host_.wiring().wall_ms() - rules.retention_age_ms;
  return std::min(
    next, log_time{static_cast<uint64_t>(std::max<int64_t>(0, expired_ms))});
}

channel_info fingerprint_keeper::blocks_info() const {
  auto info = host_.info();
  info.name = storage::fingerprint_log_name(info.id);
  info.id = storage::fingerprint_log_of(info.id);
  return info;
}

void fingerprint_keeper::with_place(std::function<void()> then) {
  if (blocks_)
    return then();
  auto info = blocks_info();
  auto fail = [this](const caf::error&) { finish(/*is_done=*/false); };
  if (!exists_)
    return propose(storage::encode(
                     storage::open_channel{info.id, incarnation{info.id.value},
                                           info.namespace_name, info.name}))
      .then(
        [this, then](const proposed&) {
          exists_ = true;
          with_place(then);
        },
        fail);
  host_.ask(host_.shard(), atom::place_v, info.id)
    .then(
      [this, then](const channel_place& at) {
        if (!at.known)
          return finish(/*is_done=*/false); // The channel is being deleted.
        blocks_ = {at.epoch,       at.start,     at.end,
                   at.bytes_below, at.bytes_end, at.stored_at};
        then();
      },
      fail);
}

// -- adding blocks ------------------------------------------------------------

void fingerprint_keeper::prepare_trim(const trim_plan& plan,
                                      continuation then) {
  then_ = std::move(then);
  record_up_to(plan.start, plan.removed_until.value != 0
                             ? plan.removed_until
                             : log_.last_stored_at());
}

/// While the cluster has older nodes, this records nothing. Each node's index
/// then keeps the fingerprints.
void fingerprint_keeper::record_up_to(log_offset end, log_time removed_until) {
  goal_ = end;
  goal_time_ = removed_until;
  round_blocks_ = 0;
  is_partial_ = false;
  if (record_.end >= goal_
      || (keeps()
          && !host_.wiring().members.all_speak(feature::fingerprint_logs)))
    return finish(/*is_done=*/true);
  if (!keeps())
    return give_up(dedup_loss::expiry);
  // An older version that has restored a fingerprint log has given channels the
  // ids that are meant for such logs.
  if (host_.stats().channel_ids_end >= storage::fingerprinted_ids_end)
    return give_up(dedup_loss::retention);
  if (exists_)
    with_place([this] { make_block(/*skips_damage=*/false); });
  else
    make_block(/*skips_damage=*/false);
}

void fingerprint_keeper::make_block(bool skips_damage) {
  if (host_.settings().may_be_stale)
    return finish(/*is_done=*/false);
  block_query query{.window = {host_.info(),
                               {record_.end, goal_},
                               log_.last_stored_at(),
                               host_.settings().fingerprints_kept_ms(),
                               host_.time()},
                    .kept_end = record_.end,
                    .secret = secret_,
                    .blocks_end = blocks_ ? blocks_->end : log_offset{},
                    .skips_damage = skips_damage};
  host_.ask(host_.reader(), atom::read_v, std::move(query))
    .then(
      [this](next_block& next) {
        failing_since_ms_.reset();
        if (next.record.empty())
          return continue_after(next);
        with_place([this, next = std::move(next)] { store_block(next); });
      },
      [this, skips_damage](const caf::error& why) {
        if (!skips_damage && from_caf(why) == ec::corrupt_record) {
          has_met_damage_ = true;
          return make_block(/*skips_damage=*/true);
        }
        after_failed_read(from_caf(why));
      });
}

/// An unreadable sector must not stop retention forever.
void fingerprint_keeper::after_failed_read(const failure& why) {
  EVENTD_DEBUG("channel {}/{}: cannot read events before a trim: {}",
               host_.info().namespace_name, host_.info().name, why.detail);
  auto now_ms = host_.now_ms();
  failing_since_ms_ = failing_since_ms_.value_or(now_ms);
  if (now_ms - *failing_since_ms_
      < (why == ec::not_ready ? unready_ms_max : unreadable_ms_max))
    return finish(/*is_done=*/false);
  note_loss(goal_time_, dedup_loss::damage);
  advance_to(
    std::min(goal_, record_.end + storage::fingerprint_block::rows_max));
}

/// The trim frees more than the block takes, so it may use the disk's reserve.
void fingerprint_keeper::store_block(const next_block& next) {
  auto log = *std::exchange(blocks_, std::nullopt);
  std::string entry;
  storage::put_events_header(entry, {blocks_info().id, log.epoch, log.end, 1,
                                     next.time.log, next.time.wall});
  entry += next.record;
  ++log.end;
  last_block_bytes_ = entry.size();
  log.bytes_end += entry.size();
  log.stored_at = next.time.wall;
  propose(std::move(entry),
          overdraft_for(work_kind::move, /*has_grown=*/false).disk)
    .then(
      [this, log, next](const proposed&) {
        blocks_ = log;
        continue_after(next);
      },
      [this](const caf::error& why) {
        secret_.reset(); // The block may have been stored anyway.
        if (from_caf(why) == ec::no_space && goal_ > log_.start())
          return give_up(dedup_loss::disk);
        finish(/*is_done=*/false);
      });
}

void fingerprint_keeper::continue_after(const next_block& next) {
  if (next.end <= record_.end)
    return finish(/*is_done=*/false);
  secret_ = next.secret;
  note_loss(std::min(next.expired_until, window_start()), dedup_loss::expiry);
  note_loss(next.unrecorded_until, dedup_loss::upgrade);
  advance_to(next.end);
}

void fingerprint_keeper::advance_to(log_offset end) {
  record_.end = end;
  is_stored_ = false;
  is_partial_ = record_.end < goal_;
  if (is_partial_
      && (++round_blocks_ < round_blocks_max || record_.end <= log_.start()))
    return make_block(/*skips_damage=*/false);
  store_record();
  finish(/*is_done=*/true);
}

log_time fingerprint_keeper::window_start() const {
  return log_time{static_cast<uint64_t>(std::max<int64_t>(
    0, host_.wiring().wall_ms() - host_.settings().fingerprints_kept_ms()))};
}

/// A wrong clock may have stamped the events far ahead.
void fingerprint_keeper::note_loss(log_time until, dedup_loss cause) {
  record_.note_loss(std::min(until, wall_now()), cause);
}

void fingerprint_keeper::give_up(dedup_loss cause) {
  record_.end = goal_;
  is_partial_ = false;
  note_loss(goal_time_, cause);
  store_record();
  finish(/*is_done=*/true);
}

/// If the shard refuses it, the next `tidy` stores it again.
void fingerprint_keeper::store_record() {
  auto id = host_.info().id;
  storage::put_cursors command{
    {{storage::removal_record::row_of(id), id, record_.encode()}}};
  is_stored_ = true;
  propose(storage::encode(command))
    .then([](const proposed&) {},
          [this](const caf::error&) { is_stored_ = false; });
  if (keeps())
    log_.report_soon();
}

// -- removing blocks ----------------------------------------------------------

void fingerprint_keeper::tidy(continuation then) {
  if (record_.lost_until > wall_now() + clock_skew_ms_max) {
    record_.lost_until = wall_now(); // The clock has been set back.
    is_stored_ = false;
  }
  if (!is_stored_)
    store_record();
  then_ = [this, then = std::move(then)](bool) {
    then_ = then;
    if (exists_)
      with_place([this] { cut_if_due(); });
    else
      finish(/*is_done=*/true);
  };
  record_up_to(log_.start(), unrecorded_until(log_.start_time_bound()));
}

/// A burst of events may fill the quota only until the next trim. That is no
/// reason to drop fingerprints, because they cannot be restored.
bool fingerprint_keeper::stays_over_quota(bool is_over, int64_t now_ms) {
  constexpr int64_t burst_ms = 3'000;
  constexpr int64_t calm_ms = 10'000;
  if (!is_over) {
    if (now_ms >= last_over_ms_ + calm_ms)
      over_since_ms_.reset();
    return false;
  }
  last_over_ms_ = now_ms;
  over_since_ms_ = over_since_ms_.value_or(now_ms);
  return now_ms >= *over_since_ms_ + burst_ms;
}

void fingerprint_keeper::cut_if_due() {
  if (host_.settings().may_be_stale)
    return finish(/*is_done=*/false);
  const auto& meter = host_.stats().storage;
  const auto& reserve = host_.wiring().reserve;
  auto bytes = blocks_.value_or(block_log{}).bytes();
  auto now_ms = host_.now_ms();
  if (auto share = meter.fingerprint_share(host_.info().namespace_name, bytes);
      stays_over_quota(share < bytes, now_ms))
    return cut(share, dedup_loss::quota);
  if (reserve && reserve->least_room() < storage::disk_reserve::tight_bytes
      && bytes > std::max(yielding_bytes_min, meter.total() / yielding_part)
      && now_ms >= disk_due_ms_) {
    disk_due_ms_ = now_ms + block_trim_interval_ms;
    return cut(bytes / 4 * 3, dedup_loss::disk);
  }
  if (bytes > 0 && now_ms >= due_ms_)
    return cut(bytes, dedup_loss::expiry);
  finish(/*is_done=*/true);
}

void fingerprint_keeper::cut(uint64_t bytes_max, dedup_loss cause) {
  // The READER may not see the last block yet.
  auto unseen_bytes = cause == dedup_loss::expiry ? 0 : last_block_bytes_;
  channel_settings rules{
    .retention_age_ms
    = std::max<int64_t>(1, host_.settings().fingerprints_kept_ms()),
    .retention_bytes = std::max(bytes_max, unseen_bytes + 1) - unseen_bytes};
  due_ms_ = host_.now_ms() + block_trim_interval_ms;
  host_
    .ask(host_.reader(), atom::plan_trim_v, blocks_info(), rules, host_.time(),
         erased_space{})
    .then(
      [this, bytes_max, cause](trim_plan plan) {
        // Retention by size would spare the last block.
        if (const auto& log = blocks_.value_or(block_log{});
            plan.start + 1 == log.end
            && log.bytes_end - plan.bytes_below > bytes_max)
          plan = {log.end, log.bytes_end, {}, log.stored_at};
        finish_cut(plan, cause);
      },
      [this](const caf::error&) { finish(/*is_done=*/false); });
}

void fingerprint_keeper::finish_cut(const trim_plan& plan, dedup_loss cause) {
  auto log = blocks_.value_or(block_log{});
  if (plan.start <= log.start)
    return finish(/*is_done=*/true);
  auto until
    = plan.removed_until.value != 0 ? plan.removed_until : log.stored_at;
  note_loss(cause == dedup_loss::expiry ? std::min(until, window_start())
                                        : until,
            cause);
  store_record();
  blocks_.reset();
  propose(storage::encode(storage::trim_channel{blocks_info().id, plan.start,
                                                plan.bytes_below}))
    .then([this](const proposed&) { finish(/*is_done=*/true); },
          [this](const caf::error&) { finish(/*is_done=*/false); });
}

} // namespace eventd::actors
