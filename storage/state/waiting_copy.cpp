// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/state/waiting_copy.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "storage/codec/crc32c.hpp"
#include "storage/log/records.hpp"
#include "storage/model/try.hpp"
#include "storage/rocks/row_kinds.hpp"
#include "storage/state/schedule_rows.hpp"

namespace eventd::storage {

namespace {

static_assert(std::ranges::count(row_kinds, row_owner::schedule,
                                 &row_kind::owner)
                == 2,
              "a new kind needs its place in the order of pages");

/// No whole state begins like this, because no row has an empty key.
constexpr std::string_view page_mark{"\0P", 2};

/// The memory that the receiver needs for a row, besides its key and value.
constexpr uint64_t page_row_overhead_bytes = 128;

/// Returns null if no page of the shard can begin at this key.
const row_kind* kind_of_page(shard_id shard, std::string_view key) {
  const auto* kind = find_row_kind(key);
  return kind != nullptr && kind->owner == row_owner::schedule
             && key.starts_with(state_key(kind->letter, shard))
           ? kind
           : nullptr;
}

row_change removal_of_kind(family where, state_row letter, shard_id shard) {
  return {row_change::kind::remove_range, where, state_key(letter, shard),
          state_key(letter, shard + 1)};
}

result<void> recount_waiting(database& db, shard_id shard, raft_index applied) {
  constexpr uint64_t batch_bytes = uint64_t{1} << 20;
  std::vector rows{removal_of_kind(schedule_family, state_row::by_hash, shard),
                   removal_of_kind(state_family, state_row::schedule, shard)};
  std::map<channel_id, schedule_totals> totals;
  uint64_t bytes = 0;
  auto walk = db.walk_schedule(first_page_key(shard + 1));
  for (walk.seek(first_page_key(shard)); walk.valid(); walk.next()) {
    auto event = EVENTD_TRY(decode_scheduled(walk.key(), walk.value()));
    auto size = scheduled_bytes(event.record.size());
    if (event.key.index > applied.value) {
      rows.push_back({row_change::kind::remove,
                      schedule_family,
                      std::string{walk.key()},
                      {}});
    } else {
      auto channel = channel_of_key(walk.key());
      schedule_rows{shard, channel, rows}.put(event);
      auto& sum = totals[channel];
      sum = {applied, sum.count + 1, sum.bytes + size, {}};
    }
    bytes += size;
    if (bytes < batch_bytes)
      continue;
    bytes = 0;
    EVENTD_TRY(write_changes(db, std::exchange(rows, {})));
  }
  EVENTD_TRY(walk.status());
  for (const auto& [channel, sum] : totals)
    schedule_rows{shard, channel, rows}.put(sum);
  return write_changes(db, rows);
}

} // namespace

std::string first_page_key(shard_id shard) {
  return state_key(state_row::by_time, shard);
}

result<copied_state> read_page(const database& db, shard_id shard,
                               const std::string& from, raft_index applied_min,
                               uint64_t bytes_max) {
  const auto* kind = kind_of_page(shard, from);
  if (kind == nullptr)
    return failure{ec::invalid_request, "no page begins at this key"};
  EVENTD_TRY(check_applied(db, shard, applied_min));
  auto end = state_key(kind->letter, shard + 1);
  std::string out{page_mark};
  put_string(out, from);
  uint64_t used = 0;
  auto walk = db.walk_schedule(end);
  for (walk.seek(from); walk.valid(); walk.next()) {
    auto size
      = walk.key().size() + walk.value().size() + page_row_overhead_bytes;
    if (used > 0 && used + size > bytes_max) {
      end = walk.key();
      break;
    }
    EVENTD_TRY(kind->check(walk.key(), walk.value()));
    // Without spare room, the end would double the memory of a large row.
    if (used == 0)
      out.reserve(out.size() + size);
    used += size;
    put_string(out, walk.key());
    put_string(out, walk.value());
  }
  EVENTD_TRY(walk.status());
  put_string(out, end);
  put_fixed(out, crc32c(out));
  auto newest = EVENTD_TRY(load_ahead(db, shard));
  return copied_state{newest, std::move(out)};
}

bool is_page(std::string_view bytes) {
  return bytes.starts_with(page_mark);
}

result<waiting_page> open_page(shard_id shard, const std::string& from,
                               std::string_view bytes) {
  failure damaged{ec::corrupt_record,
                  "a copied page of delayed events is damaged"};
  const auto* kind = kind_of_page(shard, from);
  auto body = open_copy(bytes);
  if (kind == nullptr || !body || !is_page(*body))
    return damaged;
  byte_reader in{body->substr(page_mark.size())};
  if (in.string() != from)
    return damaged;
  waiting_page page;
  page.rows.push_back(
    {row_change::kind::remove_range, schedule_family, from, {}});
  auto key = in.string();
  for (; in.ok() && !in.at_end(); key = in.string()) {
    auto value = in.string();
    if (key < page.rows.back().key || !kind->check(key, value))
      return damaged;
    page.rows.push_back({row_change::kind::put, schedule_family,
                         std::string{key}, std::string{value}});
  }
  // The last key has no value, and ends the range.
  if (!in.ok() || key <= page.rows.back().key)
    return damaged;
  page.rows.front().value = key;
  if (kind_of_page(shard, key) == kind)
    page.next = key;
  else if (key != state_key(kind->letter, shard + 1))
    return damaged;
  else if (kind->letter == state_row::by_time)
    page.next = state_key(state_row::by_hash, shard);
  return page;
}

result<raft_index> load_ahead(const database& db, shard_id shard) {
  auto applied = EVENTD_TRY(load_index(db, state_row::applied, shard));
  auto ahead = EVENTD_TRY(load_index(db, state_row::ahead, shard));
  return std::max(applied, ahead);
}

bool has_pages_ahead(const database& db) {
  for (shard_id shard; shard.value < db.shards(); ++shard)
    if (auto ahead = load_ahead(db, shard);
        ahead && !check_applied(db, shard, *ahead))
      return true;
  return false;
}

result<void> drop_ahead(database& db, shard_id shard, raft_index applied) {
  auto ahead = EVENTD_TRY(load_index(db, state_row::ahead, shard));
  if (ahead > applied)
    EVENTD_TRY(recount_waiting(db, shard, applied));
  return write_changes(db, {remove_row(state_key(state_row::ahead, shard))});
}

} // namespace eventd::storage
