// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/replica/replica_state.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace eventd::actors {

void replica_state::advance() {
  if (failed_ || loading_)
    return;
  std::vector<storage::row_change> rows;
  auto before = state_.applied();
  while (log_.below() < driver_.visible()) {
    auto x = log_.pop();
    if (state_.applied() < log_.below())
      apply(log_.below(), std::move(x), rows);
    if (failed_)
      return;
  }
  // The disk may be full since the last entry was applied.
  if (state_.applied() == before)
    return move_start_if_far();
  if (wiring_.applied)
    wiring_.applied(state_.applied());
  rows.push_back(state_.applied_row());
  held_.supersede(rows.back().key);
  hold(std::move(rows), state_.applied());
  if (!ready_ && barrier_.value != 0 && state_.applied() >= barrier_) {
    ready_ = true;
    renew_lease();
    publish();
  }
  answer_places();
  answer_indexes();
  pump();
  move_start_if_far();
}

void replica_state::apply(raft_index index, entry x,
                          std::vector<storage::row_change>& rows) {
  const auto& payload = *x.record.payload;
  note_garbage(payload);
  if (!check(state_.apply(index, x.record.type, payload, rows)))
    return;
  auto is_command = x.record.type == storage::entry_type::command;
  auto has_events = is_command && storage::holds_events(payload);
  start_.on_entry(index, payload.size());
  held_.count(payload.size(), has_events);
  log_time stored_at;
  if (has_events)
    stored_at = note_events(index, x.record, x.promise.has_value());
  else if (is_command)
    note_command(index, payload);
  stats_.entries_committed.fetch_add(1, std::memory_order_relaxed);
  if (x.promise) {
    stats_.commit_duration.record(
      static_cast<uint64_t>(now_us() - x.proposed_us));
    log_.answer(x, proposed{index, stored_at});
  }
}

/// What this replica proposed was looked at when it came.
/// @returns when the events were stored
log_time replica_state::note_events(raft_index index,
                                    const storage::log_record& record,
                                    bool is_own) {
  auto batch = is_own ? storage::reopen_events(record.payload, 0)
                      : storage::open_events(record.payload, 0);
  auto header = storage::decode_events_header(*record.payload);
  if (!check(batch))
    return header->stored_at;
  stats_.events_committed.fetch_add(batch->size(), std::memory_order_relaxed);
  start_.on_events(record.payload->size());
  if (const auto* row = state_.channel(header->channel)) {
    meter(*row);
    wiring_.tail->add(header->channel, shard_, index, std::move(*batch));
  }
  return header->stored_at;
}

/// Counts the bytes of the log that a command makes useless: the events that it
/// hides, and the command itself, because its effect is kept in the state.
void replica_state::note_garbage(std::string_view payload) {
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
      hidden = row->bytes_end - row->bytes_below;
      stats_.storage.set(row->id, row->namespace_name, 0);
    }
  }
  // On a full disk any garbage starts a reclaim, which one cursor is not worth.
  start_.on_command(is_disk_full() ? 0 : payload.size(), hidden);
}

void replica_state::note_command(raft_index index, std::string_view payload) {
  auto command = storage::decode_command(payload);
  if (!command)
    return fail(command.error());
  if (shard_ == shard_id{0})
    tell_resource(*command, index);
  if (auto* trim = std::get_if<storage::trim_channel>(&*command)) {
    if (auto* row = state_.channel(trim->id)) {
      meter(*row);
      held_.after_write(
        [rules = wiring_.rules, shard = shard_, id = row->id,
         start = row->start] { rules->set_channel_start(shard, id, start); });
    }
  } else if (auto* open = std::get_if<storage::open_channel>(&*command)) {
    if (auto* row = state_.channel(open->id))
      wiring_.rules->set_channel_start(shard_, open->id, row->start);
  } else if (auto* close = std::get_if<storage::close_channel>(&*command)) {
    held_.after_write([rules = wiring_.rules, shard = shard_, id = close->id] {
      rules->close_channel(shard, id);
    });
    wiring_.tail->drop(close->id);
    queue_.block(close->id);
  }
}

void replica_state::hold(std::vector<storage::row_change> rows,
                         raft_index upto) {
  held_.add(std::move(rows), upto);
  if (held_.is_full())
    write_held();
  else if (!std::exchange(row_wait_, true))
    self_->delayed_send(self_, std::chrono::milliseconds(held_rows::wait_ms),
                        atom::write_v);
}

/// @returns what to do when the job is written; empty: nothing
std::function<void()> replica_state::take_held(storage::write_job& job) {
  if (held_.empty())
    return {};
  return [this, written = held_.move_into(job)] {
    wiring_.tail->settle(shard_, written.upto);
    // Only now no idx row leads to what these let go.
    for (const auto& change : written.rule_changes)
      change();
  };
}

void replica_state::write_held() {
  auto job = new_job(false);
  if (auto settle = take_held(job))
    store(std::move(job), [settle = std::move(settle)](uint64_t) { settle(); });
}

void replica_state::move_start_if_far() {
  auto start = driver_.start().index;
  auto is_full = is_disk_full();
  auto x = start_.next(start, std::min(state_.applied(), driver_.visible()),
                       is_full);
  if (x)
    x->to = members_.held_back(x->to, is_full);
  if (!x || x->to <= start)
    return;
  // The start must not pass what is applied on the disk.
  write_held();
  storage::raft_driver::jobs jobs;
  if (!check(driver_.move_start(x->to, now_ms(), jobs)))
    return;
  start_.on_moved(*x);
  // Behind the write that makes the new start durable.
  for (auto& job : jobs)
    store(std::move(job), [this, move = *x](uint64_t epoch) {
      storage::raft_driver::jobs more;
      if (!check(driver_.written(epoch, now_ms(), more)))
        return;
      wiring_.rules->set_raft_start(shard_, move.to);
      if (move.reclaims)
        self_->send(wiring_.reclaimer, atom::reclaim_v, shard_, move.to);
    });
}

} // namespace eventd::actors
