// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Loads a shard's state from its rows.

#include <iterator>

#include "storage/codec/key.hpp"
#include "storage/log/records.hpp"
#include "storage/model/bytes.hpp"
#include "storage/model/try.hpp"
#include "storage/state/schedule_rows.hpp"
#include "storage/state/shard_state.hpp"

namespace eventd::storage {

result<channel_row> decode_channel(std::string_view row) {
  auto body = EVENTD_TRY(open_row(row));
  byte_reader in{body};
  channel_row x;
  x.id = channel_id{in.varint()};
  x.epoch = incarnation{in.varint()};
  x.namespace_name = in.string();
  x.name = in.string();
  x.in_memory = in.fixed<uint8_t>() != 0;
  x.start = log_offset{in.varint()};
  x.bytes_below = in.varint();
  x.logged_at = log_time{in.varint()};
  x.stored_at = log_time{in.varint()};
  if (!in.at_end())
    return failure{ec::corrupt_record, "channel row: bad length"};
  x.end = x.start;
  x.bytes_end = x.bytes_below;
  return x;
}

result<shard_state> shard_state::load(const database& from, shard_id shard,
                                      std::vector<row_change>* mended) {
  std::vector<row_change> rows;
  shard_state x;
  x.shard_ = shard;
  auto applied = EVENTD_TRY(load_index(from, state_row::applied, shard));
  x.applied_ = applied;
  EVENTD_TRY(x.load_rows(from));
  EVENTD_TRY(x.load_channels(from, rows));
  EVENTD_TRY(x.load_totals(from));
  EVENTD_TRY(x.load_erased(from));
  if (mended != nullptr)
    *mended = std::move(rows);
  return x;
}

result<void> shard_state::load_rows(const database& from) {
  auto counter = EVENTD_TRY(body_of_row(
    from.get(state_family, state_key(state_row::id_counter, shard_))));
  if (counter)
    channel_ids_end_ = byte_reader{*counter}.varint();
  auto take_cursor = [this](std::string uid, byte_reader in) {
    put_cursors::row row;
    row.subscription_uid = uid;
    row.channel = channel_id{in.varint()};
    row.cursor = in.string();
    cursors_.emplace(std::move(uid), std::move(row));
  };
  auto take_resource = [this](std::string key, byte_reader in) {
    resource_row row;
    row.index = raft_index{in.varint()};
    row.document = std::make_shared<const std::string>(in.string());
    resources_.emplace(std::move(key), std::move(row));
  };
  auto done = each_row(from, state_row::cursor, shard_, take_cursor);
  return done ? each_row(from, state_row::resource, shard_, take_resource)
              : done;
}

result<void> shard_state::load_totals(const database& from) {
  auto take = [this](const std::string& rest, byte_reader in) {
    auto found
      = channels_.find(channel_id{byte_reader{rest}.big_endian<uint32_t>()});
    if (found == channels_.end())
      return;
    found->second.scheduled = decode_totals(in);
    scheduled_bytes_ += found->second.scheduled.bytes;
  };
  return each_row(from, state_row::schedule, shard_, take);
}

result<void> shard_state::load_erased(const database& from) {
  std::map<channel_id, std::map<uint64_t, std::string>> pages;
  auto take = [&pages](const std::string& rest, byte_reader in) {
    byte_reader key{rest};
    channel_id channel{key.big_endian<uint32_t>()};
    pages[channel][key.big_endian<uint64_t>()] = in.rest();
  };
  EVENTD_TRY(each_row(from, state_row::erased, shard_, take));
  for (const auto& [id, own] : pages)
    if (auto found = channels_.find(id);
        found != channels_.end() && !found->second.erased.load(own))
      return failure{ec::corrupt_record, "row of erased offsets: bad length"};
  return {};
}

result<std::vector<channel_row>> shard_state::channel_rows(const database& from,
                                                           shard_id shard) {
  std::vector<channel_row> rows;
  auto prefix = state_key(state_row::channel, shard);
  auto walk = from.walk(state_family);
  for (walk.seek(prefix); walk.valid() && walk.key().starts_with(prefix);
       walk.next()) {
    auto row = EVENTD_TRY(decode_channel(walk.value()));
    rows.push_back(std::move(row));
  }
  EVENTD_TRY(walk.status());
  return rows;
}

result<std::optional<channel_row>>
shard_state::channel_row_of(const database& from, shard_id shard,
                            channel_id id) {
  auto row = EVENTD_TRY(
    from.get(state_family, state_key(state_row::channel, shard, id)));
  if (!row)
    return std::optional<channel_row>{};
  auto x = EVENTD_TRY(decode_channel(*row));
  return std::optional<channel_row>{std::move(x)};
}

result<void> shard_state::load_channels(const database& from,
                                        std::vector<row_change>& mended) {
  auto rows = EVENTD_TRY(channel_rows(from, shard_));
  // A channel without a last row has no readable events.
  auto add = [this](channel_row& row, const std::optional<idx_place>& last) {
    if (last) {
      row.end = last->end();
      row.bytes_end = last->row.bytes_below + last->row.bytes;
      row.logged_at = last->row.logged_at;
      row.stored_at = last->row.stored_at;
    }
    channels_.emplace(row.id, std::move(row));
  };
  auto idx = from.walk(idx_family);
  std::vector<channel_row> damaged;
  for (auto& row : rows) {
    auto last = find_last(from, idx, row, applied_);
    if (last)
      add(row, *last);
    else if (last.error() == ec::corrupt_store
             || last.error() == ec::corrupt_record)
      damaged.push_back(std::move(row));
    else
      return last.error();
  }
  if (damaged.empty())
    return {};
  // Their rows can be rebuilt from the log.
  auto followed = EVENTD_TRY(follow_ends(from, shard_, damaged, applied_));
  for (size_t i = 0; i < damaged.size(); ++i) {
    auto& x = followed[i];
    add(damaged[i], x.last);
    std::move(x.rows.begin(), x.rows.end(), std::back_inserter(mended));
  }
  return {};
}

/// Returns the channel's row at or before `offset`, or none. Skips rows that
/// were removed by range.
result<std::optional<idx_place>> shard_state::idx_before(const database& from,
                                                         cursor& idx,
                                                         const channel_row& row,
                                                         log_offset offset) {
  for (idx.seek_for_previous(idx_key(row.id, offset));; idx.previous()) {
    // Otherwise a damaged block would look like a channel without rows.
    EVENTD_TRY(idx.status());
    auto at = idx.valid() ? position_of_idx_key(idx.key()) : std::nullopt;
    if (!at || at->channel != row.id || at->first < row.start)
      return std::optional<idx_place>{};
    auto value = EVENTD_TRY(from.get(idx_family, idx.key()));
    if (!value)
      continue;
    auto place = EVENTD_TRY(decode_idx_row(*value));
    return std::optional<idx_place>{{at->first, place}};
  }
}

/// Skips rows beyond the applied index. Their entries are still being copied.
result<std::optional<idx_place>> shard_state::find_last(const database& from,
                                                        cursor& idx,
                                                        const channel_row& row,
                                                        raft_index applied) {
  auto last = idx_before(from, idx, row, no_offset);
  if (!last || !*last || (*last)->row.index <= applied)
    return last;
  uint64_t low = row.start.value;
  uint64_t high = (*last)->first.value;
  *last = std::nullopt;
  // The last row with an applied index lies in [low, high).
  while (low < high) {
    auto middle = low + (high - low) / 2;
    auto found = idx_before(from, idx, row, log_offset{middle});
    if (!found)
      return found;
    if (*found && (*found)->row.index > applied) {
      high = (*found)->first.value;
      continue;
    }
    if (*found)
      last = found;
    // No other row lies between the one that was found and `middle`.
    low = middle + 1;
  }
  return last;
}

} // namespace eventd::storage
