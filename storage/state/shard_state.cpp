// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/state/shard_state.hpp"

#include <algorithm>
#include <iterator>

#include "storage/codec/key.hpp"
#include "storage/model/assert.hpp"
#include "storage/model/bytes.hpp"
#include "storage/state/failure_rows.hpp"
#include "storage/state/schedule_rows.hpp"
#include "storage/state/source_rows.hpp"

namespace eventd::storage {

namespace {

failure damaged(std::string text) {
  return {ec::corrupt_record, std::move(text)};
}

} // namespace

std::string channel_body(const channel_row& x) {
  std::string body;
  put_varint(body, x.id.value);
  put_varint(body, x.epoch.value);
  put_string(body, x.namespace_name);
  put_string(body, x.name);
  put_fixed(body, static_cast<uint8_t>(x.in_memory));
  put_varint(body, x.start.value);
  put_varint(body, x.bytes_below);
  put_varint(body, x.logged_at.value);
  put_varint(body, x.stored_at.value);
  return body;
}

std::vector<row_change> erased_rows(shard_id shard, const channel_row& channel,
                                    const std::vector<uint64_t>& pages) {
  std::vector<row_change> rows;
  rows.reserve(pages.size());
  for (auto page : pages)
    rows.push_back(put_row(erased_key(shard, channel.id, page),
                           channel.erased.encode_page(page)));
  return rows;
}

// -- applying -----------------------------------------------------------------

/// Applies one command; called once per entry.
struct shard_state::command_applier {
  shard_state& state;
  raft_index index;
  std::vector<row_change>& rows;

  void operator()(const open_channel& x) {
    // Proposed again after a crash between the two shards: the first counts.
    if (state.channels_.contains(x.id))
      return;
    channel_row row;
    row.id = x.id;
    row.epoch = x.epoch;
    row.namespace_name = x.namespace_name;
    row.name = x.name;
    row.in_memory = x.in_memory;
    rows.push_back(state.row_of(row));
    state.channels_.emplace(x.id, std::move(row));
  }

  void operator()(const close_channel& x) {
    auto closed = state.channels_.extract(x.id);
    if (!closed)
      return;
    if (const auto& totals = closed.mapped().scheduled; totals.count > 0) {
      state.scheduled_bytes_ -= totals.bytes;
      schedule_rows{state.shard_, x.id, rows}.remove_all();
    }
    drop_erased(closed.mapped(), no_offset);
    rows.push_back(
      remove_row(state_key(state_row::channel, state.shard_, x.id)));
    rows.push_back({row_change::kind::remove_range, idx_family,
                    idx_key(x.id, log_offset{0}),
                    idx_key(x.id + 1, log_offset{0})});
    std::erase_if(state.cursors_, [&](const auto& entry) {
      if (entry.second.channel != x.id)
        return false;
      rows.push_back(
        remove_row(state_key(state_row::cursor, state.shard_, entry.first)));
      return true;
    });
  }

  void operator()(const trim_channel& x) {
    auto found = state.channels_.find(x.id);
    if (found == state.channels_.end())
      return;
    auto& row = found->second;
    if (x.start <= row.start || x.start > row.end)
      return;
    // Nested ranges would cost RocksDB quadratic memory. This one begins
    // between two keys, because it must not have an insert hint.
    auto from = row.start.value == 0
                  ? idx_key(x.id, row.start)
                  : idx_key(x.id, log_offset{row.start.value - 1}) + '\0';
    row.start = x.start;
    row.bytes_below = x.bytes_below;
    rows.push_back(state.row_of(row));
    rows.push_back({row_change::kind::remove_range, idx_family, std::move(from),
                    idx_key(x.id, x.start)});
    drop_erased(row, x.start);
  }

  void operator()(erase_events& x) {
    auto found = state.channels_.find(x.id);
    if (found == state.channels_.end())
      return;
    auto& row = found->second;
    for (auto& range : x.ranges)
      range = {std::max(range.first, row.start), std::min(range.end, row.end)};
    auto pages = row.erased.add(x.ranges, index);
    std::ranges::move(erased_rows(state.shard_, row, pages),
                      std::back_inserter(rows));
  }

  void drop_erased(channel_row& row, log_offset start) {
    for (auto page : row.erased.drop_below(start))
      rows.push_back(remove_row(erased_key(state.shard_, row.id, page)));
  }

  void remove_failures(std::string_view uid) {
    for (auto row_of : {failure_row, failed_runs_row})
      for (size_t i = 0; state.cursors_.erase(row_of(uid, i)) > 0; ++i)
        rows.push_back(remove_row(
          state_key(state_row::cursor, state.shard_, row_of(uid, i))));
  }

  void operator()(const put_cursors& x) {
    for (const auto& row : x.rows) {
      auto key
        = state_key(state_row::cursor, state.shard_, row.subscription_uid);
      if (row.cursor.empty()
          || (row.channel != no_channel
              && !state.channels_.contains(row.channel))) {
        if (state.cursors_.erase(row.subscription_uid) > 0)
          remove_failures(row.subscription_uid);
        rows.push_back(remove_row(std::move(key)));
        continue;
      }
      std::string body;
      put_varint(body, row.channel.value);
      put_string(body, row.cursor);
      rows.push_back(put_row(std::move(key), body));
      state.cursors_[row.subscription_uid] = row;
    }
  }

  void operator()(const put_resource& x) {
    state.channel_ids_end_
      = std::max(state.channel_ids_end_, x.channel_ids_end);
    std::string counter;
    put_varint(counter, state.channel_ids_end_);
    rows.push_back(
      put_row(state_key(state_row::id_counter, state.shard_), counter));
    std::string body;
    put_varint(body, index.value);
    put_string(body, x.document);
    rows.push_back(
      put_row(state_key(state_row::resource, state.shard_, x.key), body));
    state.resources_[x.key]
      = {std::make_shared<const std::string>(x.document), index};
  }

  void operator()(const remove_resource& x) {
    state.resources_.erase(x.key);
    rows.push_back(
      remove_row(state_key(state_row::resource, state.shard_, x.key)));
  }

  void operator()(schedule_events& x) {
    for (const auto& event : x.replaced)
      schedule_rows{state.shard_, x.id, rows}.remove(event);
    change_schedule(x, [](auto& out, const auto& event) { out.put(event); });
  }

  void operator()(const unschedule_events& x) {
    change_schedule(x, [](auto& out, const auto& event) { out.remove(event); });
  }

  void change_schedule(auto& x, auto change_rows) {
    auto found = state.channels_.find(x.id);
    if (found == state.channels_.end())
      return;
    auto& totals = found->second.scheduled;
    state.scheduled_bytes_ -= totals.bytes;
    apply_to(totals, x, index);
    state.scheduled_bytes_ += totals.bytes;
    schedule_rows out{state.shard_, x.id, rows};
    for (const auto& event : x.events)
      change_rows(out, event);
    out.put(totals);
  }
};

result<void> shard_state::apply(raft_index index, entry_type type,
                                std::string_view payload,
                                std::vector<row_change>& rows) {
  EVENTD_ASSERT(index == applied_ + 1);
  if (type == entry_type::command && !payload.empty()) {
    if (holds_events(payload)) {
      if (auto done = apply_events(index, payload, rows); !done)
        return done;
    } else {
      auto x = decode_command(payload);
      if (!x)
        return x.error();
      std::visit(command_applier{*this, index, rows}, *x);
    }
  }
  applied_ = index;
  return {};
}

result<void> shard_state::apply_events(raft_index index,
                                       std::string_view payload,
                                       std::vector<row_change>& rows) {
  auto header = decode_events_header(payload);
  if (!header)
    return header.error();
  auto found = channels_.find(header->channel);
  // The channel was deleted while the entry was on its way: nobody reads it.
  if (found == channels_.end())
    return {};
  auto& row = found->second;
  if (header->first != row.end || header->epoch != row.epoch)
    return damaged("entry " + std::to_string(index.value) + " of shard "
                   + std::to_string(shard_.value) + " begins at offset "
                   + std::to_string(header->first.value) + ", channel "
                   + row.namespace_name + "/" + row.name + " ends at "
                   + std::to_string(row.end.value));
  if (header->command_bytes > 0) {
    auto entered = command_in(payload, *header);
    if (!entered)
      return entered.error();
    command_applier{*this, index, rows}(*entered);
  }
  auto place = place_of_entry(shard_, index, payload, *header, row.bytes_end);
  rows.push_back({row_change::kind::put, idx_family,
                  idx_key(row.id, place.first), encode_idx_row(place.row)});
  row.end = row.end + header->count;
  row.bytes_end += payload.size();
  row.logged_at = std::max(row.logged_at, header->logged_at);
  row.stored_at = header->stored_at;
  command_applier{*this, index, rows}(positions_in(payload));
  return {};
}

// -- reading
// --------------------------------------------------------------------

const channel_row* shard_state::channel(channel_id id) const {
  auto found = channels_.find(id);
  return found == channels_.end() ? nullptr : &found->second;
}

std::string shard_state::cursor_of(std::string_view subscription_uid) const {
  auto found = cursors_.find(std::string{subscription_uid});
  return found == cursors_.end() ? std::string{} : found->second.cursor;
}

row_change shard_state::row_of(const channel_row& x) const {
  return put_row(state_key(state_row::channel, shard_, x.id), channel_body(x));
}

void shard_state::trim_ahead(const trim_channel& x,
                             std::vector<row_change>& rows) {
  command_applier{*this, applied_, rows}(x);
}

row_change shard_state::applied_row() const {
  return put_index(state_key(state_row::applied, shard_), applied_);
}

} // namespace eventd::storage
