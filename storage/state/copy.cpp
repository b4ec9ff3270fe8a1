// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/state/copy.hpp"

#include <algorithm>

#include "storage/codec/crc32c.hpp"
#include "storage/codec/entry.hpp"
#include "storage/codec/key.hpp"
#include "storage/log/records.hpp"
#include "storage/model/assert.hpp"
#include "storage/model/bytes.hpp"
#include "storage/rocks/reclaim.hpp"
#include "storage/rocks/row_kinds.hpp"
#include "storage/state/schedule_rows.hpp"
#include "storage/state/shard_state.hpp"

namespace eventd::storage {

namespace {

/// The next key after all that begin with `prefix`.
std::string end_of(std::string prefix) {
  while (!prefix.empty() && static_cast<unsigned char>(prefix.back()) == 0xff)
    prefix.pop_back();
  if (!prefix.empty())
    ++prefix.back();
  return prefix;
}

failure damaged_copy(const char* what) {
  return {ec::corrupt_record, std::string{"a copied state: "} + what};
}

/// How many places of a log are looked at one by one for one chunk.
constexpr uint64_t single_reads_max = 4'096;

/// Adds the idx row of an entry of events, where it has one.
result<void> add_idx_row(const database& db, raft_index index,
                         std::string_view payload, copied_entries& out) {
  if (!holds_events(payload))
    return {};
  auto header = decode_events_header(payload);
  if (!header)
    return header.error();
  auto key = idx_key(header->channel, header->first);
  auto damaged = [&](const failure& why) {
    failure x{ec::corrupt_record, "a row of idx: " + why.detail};
    x.damage = damaged_place{{}, {}, header->channel, header->first, 0};
    return x;
  };
  auto row = db.get(idx_family, key);
  if (!row)
    return row.error() == ec::corrupt_store ? damaged(row.error())
                                            : row.error();
  // Trimmed, or of a channel that is gone.
  if (!*row)
    return {};
  auto place = decode_idx_row(**row);
  if (!place)
    return damaged(place.error());
  if (place->index != index)
    return {};
  out.idx_keys.push_back(std::move(key));
  out.idx_values.push_back(std::move(**row));
  return {};
}

/// Adds one entry, which is whole, and its idx row.
result<void> add_entry(const database& db, shard_id shard, raft_index index,
                       std::string_view record, copied_entries& out) {
  auto header = decode_record(record);
  out.indexes.push_back(index);
  auto blanked = db.rules().blanked(shard, index, record);
  out.records.push_back(blanked ? std::move(*blanked) : std::string{record});
  out.next = index + 1;
  // A configuration may begin with the same byte as events do.
  if (header->type != entry_type::command)
    return {};
  return add_idx_row(db, index, record.substr(record_header_bytes), out);
}

/// Appends the idx row that says where a channel ends at `applied`. The entries
/// may come without it: retention can remove it before they are copied.
result<void> add_channel_end(const database& db, cursor& idx, shard_id shard,
                             std::string_view stored, raft_index applied,
                             std::string& out) {
  auto row = decode_channel(stored);
  if (!row)
    return row.error();
  auto last = shard_state::find_last(db, idx, *row, applied);
  // A damaged row is mended when its entry is copied.
  if (!last
      && (last.error() == ec::corrupt_store
          || last.error() == ec::corrupt_record))
    return {};
  if (!last)
    return last.error();
  // `idx` is read a moment after the state.
  auto now = shard_state::channel_row_of(db, shard, row->id);
  if (!now)
    return now.error();
  if (!*now || (*now)->start > (*last ? (*last)->first : row->start))
    return failure{ec::conflict, "a channel was trimmed while it was read"};
  if (*last) {
    put_string(out, idx_key(row->id, (*last)->first));
    put_string(out, encode_idx_row((*last)->row));
  }
  return {};
}

/// Splits the applied row of a copied state into the row to store and the idx
/// rows that travel in it.
result<void> add_applied_rows(std::string_view key, std::string_view body,
                              std::vector<row_change>& rows) {
  byte_reader in{body};
  rows.push_back(put_index(std::string{key}, raft_index{in.fixed<uint64_t>()}));
  while (in.ok() && !in.at_end()) {
    auto at = in.string();
    auto place = in.string();
    if (!position_of_idx_key(at) || !decode_idx_row(place))
      return damaged_copy("a channel's end is damaged");
    rows.push_back(
      {row_change::kind::put, idx_family, std::string{at}, std::string{place}});
  }
  if (!in.ok())
    return damaged_copy("a row is damaged");
  return {};
}

/// Appends the rows of a channel's delayed events.
result<void> add_scheduled(cursor& walk, shard_id shard, channel_id channel,
                           std::string& out) {
  for (const auto& kind : row_kinds) {
    if (kind.owner != row_owner::schedule || !kind.is_in_snapshot())
      continue;
    auto prefix = state_key(kind.letter, shard, channel);
    for (walk.seek_range(prefix, end_of(prefix)); walk.valid(); walk.next()) {
      if (auto ok = kind.checksum(walk.value()); !ok)
        return ok;
      put_string(out, walk.key());
      put_string(out, walk.value());
    }
    if (auto ok = walk.status(); !ok)
      return ok;
  }
  return {};
}

bool is_in_part(const row_kind& kind, state_part part) {
  if (part == state_part::channels)
    return kind.letter == state_row::applied
           || kind.letter == state_row::channel;
  return kind.owner == row_owner::shard && kind.is_in_snapshot();
}

bool changes_schedule(const row_change& x) {
  return x.where.which == family::kind::schedule;
}

/// Returns the changes that remove all rows of a shard's applied state.
std::vector<row_change> removal_of_state(shard_id shard) {
  std::vector<row_change> rows;
  for (const auto& kind : row_kinds)
    if (kind.is_applied_state()) {
      auto prefix = state_key(kind.letter, shard);
      rows.push_back({row_change::kind::remove_range, family_of(kind.owner),
                      prefix, end_of(prefix)});
    }
  return rows;
}

/// Adds one row of a copied state, and the rows that follow from it.
result<void> add_copied_row(shard_id shard, std::string_view key,
                            std::string_view value,
                            std::vector<row_change>& rows) {
  const auto* kind = find_row_kind(key);
  if (kind == nullptr || !kind->is_in_snapshot() || !kind->check(key, value)
      || !key.starts_with(state_key(kind->letter, shard)))
    return damaged_copy("a row is damaged");
  if (kind->letter == state_row::applied)
    return add_applied_rows(key, *open_row(value), rows);
  if (kind->letter == state_row::by_time) {
    auto event = decode_scheduled(key, value);
    if (!event)
      return damaged_copy("a waiting event is damaged");
    schedule_rows{shard, channel_of_key(key), rows}.put(*event);
    return {};
  }
  rows.push_back({row_change::kind::put, family_of(kind->owner),
                  std::string{key}, std::string{value}});
  return {};
}

} // namespace

result<void> check_applied(const database& db, shard_id shard,
                           raft_index upto) {
  auto applied = load_index(db, state_row::applied, shard);
  if (!applied)
    return applied.error();
  if (*applied < upto)
    return failure{ec::conflict, "this replica has not applied entry "
                                   + std::to_string(upto.value)};
  return {};
}

result<copied_entries> read_for_copy(const database& from_db, shard_id shard,
                                     raft_index from, raft_index upto,
                                     uint64_t bytes_max) {
  // An entry that is missing below the applied index has been reclaimed.
  if (auto done = check_applied(from_db, shard, upto); !done)
    return done.error();
  copied_entries out;
  out.next = from;
  uint64_t bytes = 0;
  auto is_full
    = [&](size_t more) { return bytes > 0 && bytes + more > bytes_max; };
  auto walk = from_db.walk(log_family(shard), true);
  for (walk.seek(log_key(from)); walk.valid(); walk.next()) {
    auto index = index_of_log_key(walk.key());
    if (index > upto || is_full(walk.value().size()))
      break;
    if (!decode_record(walk.value()))
      break;
    bytes += walk.value().size();
    if (auto done = add_entry(from_db, shard, index, walk.value(), out); !done)
      return done.error();
  }
  auto is_whole = walk.valid() ? decode_record(walk.value()).has_value()
                               : walk.status().has_value();
  if (is_whole) {
    if (!walk.valid() || index_of_log_key(walk.key()) > upto)
      out.next = upto + 1;
    return out;
  }
  // From where the walk met damage: what was written anew is read past the
  // damaged block.
  auto end = std::min(upto + 1, out.next + single_reads_max);
  while (out.next < end) {
    auto index = out.next;
    auto record = read_record(from_db, shard, index);
    if (!record && out.next > from)
      return out;
    if (!record)
      return record.error();
    if (*record && is_full((*record)->size()))
      return out;
    out.next = index + 1;
    if (!*record)
      continue;
    bytes += (*record)->size();
    if (auto done = add_entry(from_db, shard, index, **record, out); !done)
      return done.error();
  }
  return out;
}

result<std::vector<row_change>> rows_of_copied(shard_id shard, raft_index index,
                                               std::string_view record) {
  auto header = decode_record(record);
  if (!header)
    return header.error();
  row_change x;
  x.where = log_family(shard);
  x.key = log_key(index);
  x.value = record;
  return std::vector<row_change>{std::move(x)};
}

result<copied_state> read_state(const database& from_db, shard_id shard,
                                state_part part) {
  EVENTD_ASSERT(part != state_part::waiting);
  copied_state x;
  auto [walk, schedule] = from_db.walk_now();
  auto idx = from_db.walk(idx_family);
  // The ends of the channels follow the index in the applied row, where a node
  // that does not know them ignores them.
  std::string applied_body;
  for (const auto& kind : row_kinds) {
    if (!is_in_part(kind, part))
      continue;
    auto prefix = state_key(kind.letter, shard);
    for (walk.seek(prefix); walk.valid() && walk.key().starts_with(prefix);
         walk.next()) {
      auto body = open_row(walk.value());
      if (!body)
        return body.error();
      if (kind.letter == state_row::applied) {
        x.applied = raft_index{byte_reader{*body}.fixed<uint64_t>()};
        put_fixed(applied_body, x.applied.value);
        continue;
      }
      result<void> done;
      if (kind.letter == state_row::channel && part != state_part::channels)
        done = add_channel_end(from_db, idx, shard, walk.value(), x.applied,
                               applied_body);
      else if (kind.letter == state_row::schedule && part == state_part::whole)
        done
          = add_scheduled(schedule, shard, channel_of_key(walk.key()), x.bytes);
      if (!done)
        return done.error();
      put_string(x.bytes, walk.key());
      put_string(x.bytes, walk.value());
    }
    if (auto ok = walk.status(); !ok)
      return ok.error();
  }
  if (x.applied.value != 0) {
    put_string(x.bytes, state_key(state_row::applied, shard));
    put_string(x.bytes, seal_row(applied_body));
  }
  put_fixed(x.bytes, crc32c(x.bytes));
  return x;
}

result<std::string_view> open_copy(std::string_view bytes) {
  constexpr size_t crc_bytes = 4;
  if (bytes.size() < crc_bytes)
    return damaged_copy("too short");
  auto body = bytes.substr(0, bytes.size() - crc_bytes);
  if (byte_reader{bytes.substr(body.size())}.fixed<uint32_t>() != crc32c(body))
    return damaged_copy("bad CRC");
  return body;
}

result<std::vector<row_change>> rows_of_state(shard_id shard,
                                              std::string_view bytes) {
  auto body = open_copy(bytes);
  if (!body)
    return body.error();
  auto rows = removal_of_state(shard);
  auto has_totals = false;
  auto has_events = false;
  byte_reader in{*body};
  while (in.ok() && !in.at_end()) {
    auto key = in.string();
    auto value = in.string();
    if (auto done = add_copied_row(shard, key, value, rows); !done)
      return done.error();
    has_totals = has_totals || state_row{key.front()} == state_row::schedule;
    has_events = has_events || state_row{key.front()} == state_row::by_time;
  }
  if (has_totals && !has_events)
    std::erase_if(rows, changes_schedule);
  return rows;
}

bool needs_pages(const std::vector<row_change>& rows) {
  return std::ranges::none_of(rows, changes_schedule);
}

row_change copied_row(shard_id shard, raft_index next) {
  return put_index(state_key(state_row::copied, shard), next);
}

row_change no_copied_row(shard_id shard) {
  return remove_row(state_key(state_row::copied, shard));
}

result<raft_index> load_copied(const database& from_db, shard_id shard) {
  return load_index(from_db, state_row::copied, shard);
}

} // namespace eventd::storage
