// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/state/schedule_rows.hpp"

#include <algorithm>

#include "storage/codec/key.hpp"
#include "storage/log/records.hpp"
#include "storage/model/try.hpp"
#include "storage/rocks/row_kinds.hpp"

namespace eventd::storage {

namespace {

std::string time_key(shard_id shard, channel_id channel, const due_key& x) {
  auto key = state_key(state_row::by_time, shard, channel);
  put_big_endian(key, static_cast<uint64_t>(x.due_ms));
  put_big_endian(key, x.index);
  put_big_endian(key, x.item);
  return key;
}

std::string hash_key(shard_id shard, channel_id channel, const event_hash& x) {
  return state_key(state_row::by_hash, shard, channel)
    .append(x.data(), x.size());
}

result<schedule_page> read_by_time(const database& db,
                                   const schedule_query& what) {
  schedule_page page;
  // The events before the damage can enter. The next page reports it.
  auto end_at = [&page](const failure& why) -> result<schedule_page> {
    if (page.events.empty())
      return why;
    page.next = page.events.back().key.after();
    return std::move(page);
  };
  auto walk = db.walk_schedule(
    state_key(state_row::by_time, what.shard, what.channel + 1));
  for (walk.seek(time_key(what.shard, what.channel, what.from)); walk.valid();
       walk.next()) {
    auto x = decode_scheduled(walk.key(), walk.value());
    if (!x)
      return end_at(x.error());
    page.take(what, std::move(*x));
    // Many removed rows may follow the last event.
    if (page.next || page.events.size() >= what.total)
      return page;
  }
  if (auto ok = walk.status(); !ok)
    return end_at(ok.error());
  return page;
}

result<scheduled_event> read_by_key(const database& db,
                                    const schedule_query& what,
                                    const due_key& due) {
  auto key = time_key(what.shard, what.channel, due);
  auto value = db.get(schedule_family, key);
  return value ? decode_scheduled(key, value->value_or("")) : value.error();
}

result<void> read_by_hash(const database& db, const schedule_query& what,
                          const event_hash& hash, schedule_page& out) {
  auto body = EVENTD_TRY(body_of_row(
    db.get(schedule_family, hash_key(what.shard, what.channel, hash))));
  if (!body)
    return {};
  byte_reader in{*body};
  out.events.push_back({take_due_key(in), hash});
  if (what.with_sizes) {
    auto event = EVENTD_TRY(read_by_key(db, what, out.events.back().key));
    out.sizes.push_back(scheduled_bytes(event.record.size()));
  }
  return {};
}

result<void> read_by_id(const database& db, const schedule_query& what,
                        const event_hash& hash, schedule_page& out) {
  auto first = state_key(state_row::by_hash, what.shard, what.channel)
                 .append(hash.data(), id_hash_bytes);
  auto walk = db.walk_schedule(first + std::string(hash.size(), '\xff'));
  walk.seek(first);
  for (auto left = 2; left > 0 && walk.valid(); --left, walk.next()) {
    auto body = EVENTD_TRY(open_row(walk.value()));
    byte_reader in{body};
    auto event = EVENTD_TRY(read_by_key(db, what, take_due_key(in)));
    out.events.push_back(std::move(event));
  }
  return walk.status();
}

} // namespace

void apply_to(schedule_totals& totals, schedule_events& x, raft_index index) {
  apply_to(totals, unschedule_events{x.id, {}, totals.floor, x.replaced},
           index);
  uint32_t item = 0;
  for (auto& event : x.events) {
    event.key = {event.key.due_ms, index.value, item++};
    if (totals.count++ == 0 || event.key < totals.floor)
      totals.floor = event.key;
    totals.bytes += scheduled_bytes(event.record.size());
    totals.version = index;
  }
}

void apply_to(schedule_totals& totals, const unschedule_events& x,
              raft_index index) {
  for (const auto& event : x.events)
    totals.bytes -= std::min(totals.bytes, event.bytes);
  totals.count -= std::min<uint64_t>(totals.count, x.events.size());
  totals.floor = x.floor;
  totals.version = index;
  if (totals.count == 0)
    totals = {};
}

void schedule_rows::put(const scheduled_event& x) const {
  std::string body{x.hash.data(), x.hash.size()};
  rows.push_back({row_change::kind::put, schedule_family,
                  time_key(shard, channel, x.key), seal_row(body += x.record)});
  body.clear();
  put_due_key(body, x.key);
  rows.push_back({row_change::kind::put, schedule_family,
                  hash_key(shard, channel, x.hash), seal_row(body)});
}

void schedule_rows::remove(const unschedule_events::item& x) const {
  for (auto&& key :
       {time_key(shard, channel, x.key), hash_key(shard, channel, x.hash)})
    rows.push_back({row_change::kind::remove, schedule_family, key, {}});
}

void schedule_rows::put(const schedule_totals& x) const {
  auto key = state_key(state_row::schedule, shard, channel);
  if (x.count == 0)
    return rows.push_back(remove_row(std::move(key)));
  std::string body;
  put_varint(body, x.version.value);
  put_varint(body, x.count);
  put_varint(body, x.bytes);
  put_due_key(body, x.floor);
  rows.push_back(put_row(std::move(key), body));
}

void schedule_rows::remove_all() const {
  put(schedule_totals{});
  for (const auto& kind : row_kinds)
    if (kind.owner == row_owner::schedule)
      rows.push_back({row_change::kind::remove_range, family_of(kind.owner),
                      state_key(kind.letter, shard, channel),
                      state_key(kind.letter, shard, channel + 1)});
}

schedule_totals decode_totals(byte_reader in) {
  return {raft_index{in.varint()}, in.varint(), in.varint(), take_due_key(in)};
}

result<scheduled_event> decode_scheduled(std::string_view key,
                                         std::string_view value) {
  auto body = EVENTD_TRY(open_row(value));
  byte_reader parts{key};
  parts.take(state_key_prefix_bytes + channel_id_bytes);
  scheduled_event x{{static_cast<int64_t>(parts.big_endian<uint64_t>()),
                     parts.big_endian<uint64_t>(),
                     parts.big_endian<uint32_t>()}};
  if (!parts.at_end() || body.size() <= x.hash.size())
    return failure{ec::corrupt_record, "row of a delayed event: bad length"};
  x.record = body.substr(body.copy(x.hash.data(), x.hash.size()));
  return x;
}

channel_id channel_of_key(std::string_view key) {
  byte_reader in{key};
  in.take(state_key_prefix_bytes);
  return channel_id{in.big_endian<uint32_t>()};
}

result<schedule_page> read_schedule(const database& db,
                                    const schedule_query& what) {
  if (what.what == schedule_query::kind::page)
    return read_by_time(db, what);
  schedule_page page;
  auto* read
    = what.what == schedule_query::kind::by_hash ? read_by_hash : read_by_id;
  for (const auto& hash : what.hashes)
    EVENTD_TRY(read(db, what, hash, page));
  return page;
}

} // namespace eventd::storage
