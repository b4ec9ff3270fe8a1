// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Writes rescued shards into a new database.

#include <algorithm>
#include <iterator>
#include <utility>

#include "storage/codec/key.hpp"
#include "storage/model/bytes.hpp"
#include "storage/model/try.hpp"
#include "storage/raft/rows.hpp"
#include "storage/rocks/data_features.hpp"
#include "storage/state/rescue.hpp"
#include "storage/state/schedule_rows.hpp"
#include "storage/state/source_rows.hpp"

namespace eventd::storage {

namespace {

constexpr size_t rescued_batch_bytes = size_t{1} << 20;

/// Returns the entry with this header in place of its own.
std::string with_events_header(std::string_view record,
                               const events_header& header) {
  auto old = record.substr(record_header_bytes);
  std::string payload;
  put_events_header(payload, header);
  payload += old.substr(events_header_bytes);
  if (!positions_in(old).rows.empty())
    flag_positions(payload);
  return encode_record_header(*decode_record(record), payload) + payload;
}

/// Writes the entries that are not linked, and all rows of `idx`.
result<void> write_rescued_events(remains& from, shard_id shard,
                                  const rescued_shard& x, database& db) {
  std::map<channel_id, idx_place> last_places;
  write_batch batch{db};
  remains::walk log{from, shard};
  raft_index index;
  feature_set features = 0;
  for (std::string record;;) {
    auto found = EVENTD_TRY(log.next(index, record));
    if (!found)
      return db.write(batch, false);
    auto header = events_header_of(record);
    if (!header || !x.channels.contains(header->channel))
      continue;
    const auto& channel = x.channels.at(header->channel);
    auto& last = last_places[header->channel];
    auto first = channel.moved(header->first);
    if (!channel.has(header->first) || first < last.end())
      continue;
    if (first != std::max(last.end(), channel.moved({})))
      return failure{ec::io_error,
                     "the disk returns other data at each read; copy the "
                     "directory to a healthy disk first"};
    if (std::exchange(header->first, first) != first)
      record = with_events_header(record, *header);
    // Only a write marks a feature, so one such record is written in any case.
    auto known = std::exchange(features, features | features_of_entry(record));
    if (!from.is_linked(shard, index) || known != features)
      batch.put(log_family(shard), log_key(index), record);
    last = place_of_entry(shard, index,
                          std::string_view{record}.substr(record_header_bytes),
                          *header, last.row.bytes_below + last.row.bytes);
    batch.put(idx_family, idx_key(header->channel, first),
              encode_idx_row(last.row));
    if (batch.bytes() < rescued_batch_bytes)
      continue;
    EVENTD_TRY(db.write(batch, false));
    batch.clear();
  }
}

/// If an event came back although it was published again, the later one counts.
result<void> write_rescued_schedule(shard_id shard, const rescued_channel& x,
                                    raft_index last, database& db) {
  constexpr size_t batch_rows = 4'096;
  std::map<event_hash, const scheduled_event*> newest;
  for (const auto& [key, event] : x.scheduled)
    if (auto& known = newest[event.hash];
        !known || known->key.index < key.index)
      known = &event;
  if (newest.empty())
    return {};
  std::vector<row_change> rows;
  schedule_rows out{shard, x.row.id, rows};
  schedule_totals totals{last, newest.size(), 0, {}};
  for (const auto& [hash, event] : newest) {
    out.put(*event);
    totals.bytes += scheduled_bytes(event->record.size());
    if (rows.size() >= batch_rows)
      EVENTD_TRY(write_changes(db, std::exchange(rows, {})));
  }
  out.put(totals);
  return write_changes(db, rows);
}

result<void> write_rescued_state(shard_id shard, const rescued_shard& x,
                                 database& db) {
  std::vector<row_change> rows{
    hard_state_row(shard, x.term, 0), terms_row(shard, {}),
    log_end_row(shard, x.last),
    put_index(state_key(state_row::applied, shard), x.last)};
  auto put = [&](std::string key, uint64_t number, std::string_view text) {
    std::string body;
    put_varint(body, number);
    if (!text.empty())
      put_string(body, text);
    rows.push_back(put_row(std::move(key), body));
  };
  if (shard.value == 0)
    put(state_key(state_row::id_counter, shard), x.channel_ids_end, {});
  for (const auto& [key, row] : x.resources)
    put(state_key(state_row::resource, shard, key), row.index.value,
        *row.document);
  for (const auto& [name, row] : x.cursors)
    if (row.channel == no_channel || x.channels.contains(row.channel))
      put(state_key(state_row::cursor, shard, name), row.channel.value,
          row.cursor);
  for (const auto& [id, channel] : x.channels) {
    auto row = channel.row;
    row.start = channel.moved({});
    row.bytes_below = 0;
    rows.push_back(
      put_row(state_key(state_row::channel, shard, id), channel_body(row)));
    auto erased = std::exchange(row.erased, {}).ranges({{}, row.end});
    for (auto& range : erased)
      range = {channel.moved(range.first), channel.moved(range.end)};
    auto pages = row.erased.add(erased, x.last);
    std::ranges::move(erased_rows(shard, row, pages), std::back_inserter(rows));
    EVENTD_TRY(write_rescued_schedule(shard, channel, x.last, db));
  }
  return write_changes(db, rows);
}

} // namespace

result<std::unique_ptr<database>>
write_rescued(remains& from, const std::vector<rescued_shard>& shards,
              const std::string& path) {
  std::vector<raft_index> first_moved;
  for (const auto& shard : shards) {
    auto& index = first_moved.emplace_back(shard.last + 1);
    for (const auto& x : shard.channels)
      if (x.second.runs.size() > 1)
        index = std::min(index, x.second.runs[1].index);
  }
  EVENTD_TRY(from.link_logs(path, first_moved));
  auto db = database::open({path, from.shards(), false, {}});
  for (shard_id i; db && i.value < shards.size(); ++i) {
    auto done = write_rescued_events(from, i, shards[i.value], **db);
    if (done)
      done = write_rescued_state(i, shards[i.value], **db);
    if (!done)
      return done.error();
  }
  return db;
}

} // namespace eventd::storage
