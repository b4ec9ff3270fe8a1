// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/log/replica/held_rows.hpp"
#include "actors/log/replica/proposal_queue.hpp"
#include "actors/log/replica/raft_members.hpp"
#include "actors/log/replica/replica_host.hpp"
#include "actors/log/replica/shard_watchers.hpp"
#include "actors/log/replica/start_planner.hpp"
#include "storage/codec/key.hpp"

namespace eventd::actors {

/// Owns the shard's state. It applies committed entries, writes their rows, and
/// reclaims the parts of the log that they make useless.
class entry_applier {
public:
  entry_applier(replica_host& host, storage::raft_driver& driver,
                storage::shard_state state, proposal_queue& queue,
                shard_watchers& watchers)
    : host_(host), driver_(driver), queue_(queue), watchers_(watchers),
      state_(std::move(state)) {
    measure_channels();
  }

  const storage::shard_state& state() const { return state_; }

  storage::erased_sizes erased_sizes_of(const storage::channel_row& row) const {
    using storage::erased_sizes;
    return row.erased.empty() ? erased_sizes{}
                              : erased_sizes::decode(state_.cursor_of(
                                  erased_sizes::row_of(row.id)));
  }

  /// Takes the committed entries out of the log, and answers their proposers.
  /// @param wants_more for the answers, as in `proposed`
  /// @returns true if the state has changed and the actor has not failed
  bool apply_committed(entry_window& log, bool wants_more) {
    std::vector<storage::row_change> rows;
    if (log.below() < driver_.visible())
      rows.reserve(driver_.visible() - log.below() + 1);
    auto before = state_.applied();
    while (log.below() < driver_.visible()) {
      auto entry = log.pop();
      if (state_.applied() < log.below())
        apply(log, entry, rows, wants_more);
      if (host_.has_failed())
        return false;
    }
    if (state_.applied() == before)
      return false;
    if (wiring_.applied)
      wiring_.applied(state_.applied());
    rows.push_back(state_.applied_row());
    held_.supersede(rows.back().key);
    hold(std::move(rows), state_.applied());
    return true;
  }

  /// @returns what to do when the job is written; empty: nothing
  std::function<void()> take_held(storage::write_job& job) {
    if (held_.empty())
      return {};
    return [this, written = held_.move_into(job)] {
      wiring_.tail->settle(shard_, written.upto);
      // Only now does no idx row point to the events that these rules release.
      for (const auto& change : written.rule_changes)
        change();
    };
  }

  /// The same, but rows of events wait for a job that has rows of its own.
  std::function<void()> take_held_if_due(storage::write_job& job) {
    return held_.has_commands() || !job.rows.empty() ? take_held(job) : nullptr;
  }

  void write_held() {
    auto job = host_.new_job(driver_.last());
    if (auto settle = take_held(job))
      host_.store(std::move(job),
                  [settle = std::move(settle)](uint64_t) { settle(); });
  }

  /// Calls `then` once a READER finds the rows of all that is applied.
  void when_written(std::function<void()> then) {
    auto job = host_.new_job(driver_.last());
    job.is_awaited = true;
    auto settle = take_held(job);
    host_.store(std::move(job), [settle, then = std::move(then)](uint64_t) {
      if (settle)
        settle();
      then();
    });
  }

  void on_timer() {
    has_timer_ = false;
    write_held();
  }

  void move_start_if_far(const raft_members& members) {
    auto start = driver_.start().index;
    auto is_full = host_.is_disk_full();
    auto move = start_.next(
      start, std::min(state_.applied(), driver_.visible()), is_full,
      start_.has_garbage() && host_.room().is_disk_short());
    if (move)
      move->to = members.held_back(move->to, is_full);
    if (!move || move->to <= start)
      return;
    if (stats_.copies.is_pinned(shard_, host_.now_ms(), is_full))
      return;
    move_start(*move);
  }

  /// @pre the entry is applied, and above the start
  void move_start(start_planner::move move) {
    // The start must not pass what is applied on the disk.
    write_held();
    storage::raft_driver::jobs jobs;
    if (!host_.check(driver_.move_start(move.to, host_.now_ms(), jobs)))
      return;
    start_.on_moved(move);
    // The rules change only after the write that makes the new start durable.
    for (auto& job : jobs)
      host_.store(std::move(job), [this, move](uint64_t epoch) {
        storage::raft_driver::jobs more;
        if (!host_.check(driver_.written(epoch, host_.now_ms(), more)))
          return;
        wiring_.rules->set_raft_start(shard_, move.to);
        if (move.reclaims)
          host_.self()->send(wiring_.reclaimer, atom::reclaim_v, shard_,
                             move.to);
      });
  }

  /// Hides the events that a later state of the shard has hidden or deleted.
  /// When the entries that did so arrive here, they lead to the same state.
  void trim_ahead(
    const std::unordered_map<channel_id, storage::channel_row>& later) {
    std::vector<storage::row_change> rows;
    for (const auto& [id, row] : state_.channels()) {
      storage::trim_channel trim{id, row.end, row.bytes_end};
      if (auto x = later.find(id);
          x != later.end() && x->second.start <= row.end)
        trim = {id, x->second.start, x->second.bytes_below};
      if (trim.start <= row.start)
        continue;
      auto payload = storage::encode(storage::command{trim});
      note_garbage(payload);
      state_.trim_ahead(trim, rows);
      note_command(state_.applied(), payload);
    }
    if (rows.empty())
      return;
    held_.count(/*bytes=*/0, /*has_events=*/false);
    hold(std::move(rows), state_.applied());
  }

  /// Switches to the state of a snapshot, which is at entry `below` or later.
  void replace_state(storage::shard_state next, raft_index below) {
    drop_hidden(next, below);
    state_ = std::move(next);
    measure_channels();
    for (const auto& [id, row] : state_.channels()) {
      wiring_.rules->set_channel_start(shard_, id, row.start);
      wiring_.rules->set_erased(shard_, id, row.erased);
    }
    wiring_.rules->set_raft_start(shard_, driver_.start().index);
    if (wiring_.index)
      wiring_.index->note_replaced(shard_);
  }

private:
  void meter(const storage::channel_row& row) const {
    auto bytes = row.bytes_end - row.bytes_below;
    if (!row.erased.empty())
      if (auto found = erased_bytes_.find(row.id); found != erased_bytes_.end())
        bytes -= std::min(bytes, found->second);
    meter(row, bytes + row.scheduled.bytes);
  }

  /// Call it when the channel's start or its `erased_sizes` may have changed.
  void meter_anew(const storage::channel_row& row) {
    if (auto bytes = erased_sizes_of(row).bytes_from(row.start, row.erased))
      erased_bytes_[row.id] = bytes;
    else
      erased_bytes_.erase(row.id);
    meter(row);
  }

  void note_cursors(const storage::put_cursors& cursors) {
    for (const auto& cursor : cursors.rows)
      if (cursor.subscription_uid.starts_with(
            storage::erased_sizes::row_prefix))
        if (const auto* row = state_.channel(cursor.channel))
          meter_anew(*row);
  }

  void meter(const storage::channel_row& row, uint64_t bytes) const {
    if (storage::is_fingerprint_log(row.name))
      stats_.storage.set_fingerprints(row.id, row.namespace_name, bytes);
    else
      stats_.storage.set(row.id, row.namespace_name, bytes);
  }

  void measure_channels() {
    uint64_t live_bytes = 0;
    erased_bytes_.clear();
    for (const auto& [id, row] : state_.channels()) {
      live_bytes += row.bytes_end - row.bytes_below;
      meter_anew(row);
    }
    start_.restart(live_bytes);
    if (shard_ == shard_id{0})
      stats_.channel_ids_end = state_.channel_ids_end();
  }

  void apply(entry_window& log, entry_window::entry& entry,
             std::vector<storage::row_change>& rows, bool wants_more) {
    auto index = log.below();
    const auto& payload = *entry.record.payload;
    note_garbage(payload);
    if (!host_.check(state_.apply(index, entry.record.type, payload, rows)))
      return;
    auto is_command = entry.record.type == storage::entry_type::command;
    auto has_events = is_command && storage::holds_events(payload);
    start_.on_entry(index, payload.size());
    held_.count(payload.size(), has_events);
    log_time stored_at;
    if (has_events)
      stored_at = note_events(index, entry.record, entry.promise.has_value());
    else if (is_command)
      note_command(index, payload);
    stats_.entries_committed.fetch_add(1, std::memory_order_relaxed);
    if (entry.promise) {
      stats_.commit_duration.record(
        static_cast<uint64_t>(host_.now_us() - entry.proposed_us));
      log.answer(entry, proposed{index, stored_at, wants_more});
    }
  }

  /// This replica has already validated the events that it proposed itself.
  /// @returns when the events were stored
  log_time note_events(raft_index index, const storage::log_record& record,
                       bool is_own) {
    auto batch = is_own
                   ? storage::reopen_events(record.payload, /*payload_begin=*/0)
                   : storage::open_events(record.payload, /*payload_begin=*/0);
    auto header = storage::decode_events_header(*record.payload);
    if (!host_.check(batch))
      return header->stored_at;
    start_.on_events(record.payload->size());
    const auto* row = state_.channel(header->channel);
    if (row)
      meter(*row);
    if (row && storage::is_fingerprint_log(row->name))
      return header->stored_at;
    stats_.events_committed.fetch_add(batch->size(), std::memory_order_relaxed);
    if (row) {
      if (wiring_.index)
        wiring_.index->feed.add(shard_, header->channel, *batch);
      wiring_.tail->add(header->channel, shard_, index, std::move(*batch));
    }
    return header->stored_at;
  }

  /// Counts the bytes of the log that a command makes useless: the events that
  /// it hides, and the command itself, because its effect is kept in the state.
  void note_garbage(std::string_view payload) {
    if (payload.empty() || storage::holds_events(payload))
      return;
    auto command = storage::decode_command(payload);
    if (!command)
      return;
    uint64_t hidden = 0;
    if (auto* trim = std::get_if<storage::trim_channel>(&*command)) {
      auto* row = state_.channel(trim->id);
      if (row != nullptr && trim->bytes_below > row->bytes_below)
        hidden = trim->bytes_below - row->bytes_below;
    } else if (auto* close = std::get_if<storage::close_channel>(&*command)) {
      if (auto* row = state_.channel(close->id)) {
        hidden = row->bytes_end - row->bytes_below + row->scheduled.bytes;
        meter(*row, /*bytes=*/0);
      }
    }
    // On a full disk any garbage starts a reclaim, and one cursor is not worth
    // that.
    start_.on_command(host_.is_disk_full() ? 0 : payload.size(), hidden);
  }

  bool has_unrecorded_events(const storage::channel_row& row) const {
    using storage::removal_record;
    auto record = state_.cursor_of(removal_record::row_of(row.id));
    return !storage::is_fingerprint_log(row.name)
           && removal_record::decode(record).end < row.start;
  }

  /// READERs and compactions learn it at once. The entry is durable, so a crash
  /// cannot take it back. They keep what a trim drops until that is written.
  void publish_erase(channel_id id) {
    const auto* row = state_.channel(id);
    if (!row)
      return;
    auto erased = row->erased;
    auto known = wiring_.rules->erased(shard_, id);
    storage::offset_range trimmed{{}, row->start};
    if (known.count(trimmed) > erased.count(trimmed))
      erased.add(known.ranges(trimmed),
                 std::max(erased.version(), known.version()));
    wiring_.rules->set_erased(shard_, id, std::move(erased));
  }

  void note_command(raft_index index, std::string_view payload) {
    auto command = storage::decode_command(payload);
    if (!command)
      return host_.fail(command.error());
    watchers_.tell_resource(*command, index, state_);
    if (auto* trim = std::get_if<storage::trim_channel>(&*command)) {
      if (auto* row = state_.channel(trim->id)) {
        meter_anew(*row);
        if (wiring_.index && has_unrecorded_events(*row))
          wiring_.index->feed.note_unrecorded(row->id);
        held_.after_write([this, id = row->id, start = row->start] {
          wiring_.rules->set_channel_start(shard_, id, start);
          auto erased = wiring_.rules->erased(shard_, id);
          if (!erased.drop_below(start).empty())
            wiring_.rules->set_erased(shard_, id, std::move(erased));
        });
      }
    } else if (auto* erase = std::get_if<storage::erase_events>(&*command)) {
      publish_erase(erase->id);
    } else if (auto* cursors = std::get_if<storage::put_cursors>(&*command)) {
      note_cursors(*cursors);
    } else if (auto* open = std::get_if<storage::open_channel>(&*command)) {
      if (auto* row = state_.channel(open->id))
        wiring_.rules->set_channel_start(shard_, open->id, row->start);
    } else if (auto* close = std::get_if<storage::close_channel>(&*command)) {
      held_.after_write([rules = wiring_.rules, shard = shard_,
                         id = close->id] { rules->close_channel(shard, id); });
      wiring_.tail->drop(close->id);
      erased_bytes_.erase(close->id);
      queue_.block(close->id);
      queue_.block_schedule(close->id);
    } else if (auto change = storage::version_in(payload)) {
      if (const auto* row = state_.channel(change->id))
        meter(*row);
    }
  }

  void hold(std::vector<storage::row_change> rows, raft_index upto) {
    held_.add(std::move(rows), upto);
    if (held_.is_full())
      write_held();
    else if (!std::exchange(has_timer_, true))
      host_.self()->delayed_send(host_.self(),
                                 std::chrono::milliseconds(held_rows::wait_ms),
                                 atom::write_rows_v);
  }

  /// Removes the idx rows of the events that the new state no longer has.
  void drop_hidden(const storage::shard_state& next, raft_index below) {
    std::vector<storage::row_change> rows;
    auto drop = [&rows](channel_id id, log_offset end, channel_id end_id) {
      rows.push_back({storage::row_change::kind::remove_range,
                      storage::idx_family, storage::idx_key(id, log_offset{0}),
                      storage::idx_key(end_id, end)});
    };
    for (const auto& [id, row] : state_.channels()) {
      wiring_.tail->drop(id);
      if (next.channel(id) != nullptr)
        continue;
      meter(row, /*bytes=*/0);
      drop(id, log_offset{0}, id + 1);
      wiring_.rules->close_channel(shard_, id);
    }
    for (const auto& [id, row] : next.channels())
      drop(id, row.start, id);
    if (!rows.empty()) {
      held_.count(/*bytes=*/0, /*has_events=*/false);
      hold(std::move(rows), below);
    }
    write_held();
  }

  replica_host& host_;
  const replica_wiring& wiring_ = host_.wiring();
  shard_id shard_ = wiring_.shard;
  node_stats& stats_ = *wiring_.stats;
  storage::raft_driver& driver_;
  proposal_queue& queue_;
  shard_watchers& watchers_;
  storage::shard_state state_;
  /// Of the channels that have any. They count in no quota.
  std::unordered_map<channel_id, uint64_t> erased_bytes_;
  held_rows held_;
  bool has_timer_ = false; ///< For `held_`.
  start_planner start_{wiring_.start_distance};
};

} // namespace eventd::actors
