// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/read/channel_reader.hpp"

#include <algorithm>

#include "storage/codec/entry.hpp"
#include "storage/codec/key.hpp"
#include "storage/model/try.hpp"
#include "storage/read/entry_cache.hpp"
#include "storage/state/shard_state.hpp"

namespace eventd::storage {

namespace {

/// How far back a row is looked for by its key: more events than one entry
/// has. Past it: the row counts as damaged.
constexpr uint64_t probe_rows_max = 20'000;

/// A long read walks through the log for its small entries. Many share a block,
/// and to look each up by its key takes several times as long.
constexpr size_t walk_after_entries = 4;
constexpr uint32_t walked_entry_bytes_max = 16'384;

/// Smaller entries are cheap to get from RocksDB's block cache, and caching
/// each would slow a replay down.
constexpr uint32_t cached_entry_bytes_min = 2'048;

/// One call of `measure` ends after so many entries, or bytes that it has read.
constexpr size_t measured_entries_max = 4'096;
constexpr uint64_t measured_bytes_max = uint64_t{8} << 20;

bool matches_row(const result<event_batch>& batch, const idx_place& place) {
  return batch && batch->first_offset == place.first
         && batch->size() == place.row.count
         && batch->stored_at == place.row.stored_at
         && batch->logged_at == place.row.logged_at;
}

} // namespace

channel_reader::channel_reader(const database& from, shard_id shard,
                               channel_id channel, std::string label,
                               entry_cache* cache)
  : from_(from), shard_(shard), channel_(channel), label_(std::move(label)),
    cache_(cache), idx_(from.walk(idx_family)) {}

result<void> channel_reader::look_up_start() {
  auto row = shard_state::channel_row_of(from_, shard_, channel_);
  if (!row)
    return row.error();
  start_ = *row ? (*row)->start : no_offset;
  return {};
}

failure channel_reader::damaged_row(log_offset at, const failure& why) const {
  failure x{ec::corrupt_record,
            "channel " + label_ + ", offset " + std::to_string(at.value) + ": "
              + why.detail,
            at.value};
  x.damage = damaged_place{{}, {}, channel_, at, 0};
  return x;
}

failure channel_reader::damaged(const idx_place& place,
                                const failure& why) const {
  auto x = damaged_row(place.first, why);
  x.damage = damaged_place{place.row.shard, place.row.index, channel_,
                           place.first, place.row.count};
  return x;
}

/// Reads the row the walk stands at; false before the channel's first, and
/// beyond its last.
result<bool> channel_reader::current(idx_place& place) {
  if (!idx_.valid()) {
    if (auto ok = idx_.status(); !ok)
      return ok.error();
    return false;
  }
  auto at = position_of_idx_key(idx_.key());
  if (!at || at->channel != channel_ || at->first < *start_)
    return false;
  auto row = decode_idx_row(idx_.value());
  if (!row)
    return damaged_row(at->first, row.error());
  place = {at->first, *row};
  return true;
}

result<bool> channel_reader::walk_to(log_offset offset, idx_place& place) {
  idx_.seek_for_previous(idx_key(channel_, offset));
  auto found = current(place);
  if (!found)
    return found;
  if (*found && offset < place.end())
    return true;
  idx_.seek(idx_key(channel_, offset));
  return current(place);
}

/// Looks for the row that holds `offset` key by key, backwards: where a newer
/// row shadows one in a damaged block, a walk still ends at the block.
result<bool> channel_reader::probe(log_offset offset, idx_place& place) {
  auto rows = std::min(offset.value - start_->value + 1, probe_rows_max);
  for (uint64_t back = 0; back < rows; ++back) {
    auto first = log_offset{offset.value - back};
    auto value = from_.get(idx_family, idx_key(channel_, first));
    if (!value && value.error() != ec::corrupt_store)
      return value.error();
    if (!value || !*value)
      continue;
    auto row = decode_idx_row(**value);
    if (!row)
      continue;
    place = {first, *row};
    if (offset < place.end())
      return true;
    break;
  }
  return failure{ec::corrupt_store};
}

result<bool> channel_reader::find(log_offset offset, idx_place& place) {
  if (!start_)
    if (auto done = look_up_start(); !done)
      return done.error();
  offset = std::max(offset, *start_);
  auto found = walk_to(offset, place);
  if (found || found.error() == ec::io_error)
    return found;
  if (auto there = probe(offset, place); there || there.error() == ec::io_error)
    return there;
  return found.error().damage ? found.error()
                              : damaged_row(offset, found.error());
}

/// The walk sees rows as of its making, so the events may have left retention,
/// and the disk, since then. The channel's start moves before they go.
failure channel_reader::missing(log_offset at, log_offset end, failure why) {
  if (auto done = look_up_start(); !done)
    return done.error();
  if (at < *start_)
    return {ec::offset_trimmed, "retention has removed this offset",
            (*start_ == no_offset ? end : *start_).value};
  return why;
}

bool channel_reader::is_worth_caching(const idx_place& place,
                                      uint64_t count) const {
  if (count == place.row.count && place.row.bytes <= uncached_bytes_max_)
    return false;
  return !is_scattered_ || place.row.bytes > walked_entry_bytes_max;
}

result<event_batch> channel_reader::load_part(const idx_place& place,
                                              log_offset from, log_offset end,
                                              bool may_walk) {
  auto entry = load_entry(place, may_walk, is_worth_caching(place, end - from));
  if (!entry)
    return entry;
  auto part = entry->slice(from - place.first, end - place.first);
  if (auto checked = part.check(); !checked)
    return damaged(place, checked.error());
  return part;
}

result<event_batch> channel_reader::load_entry(const idx_place& place,
                                               bool may_walk,
                                               bool fills_caches) {
  auto* cache = place.row.bytes >= cached_entry_bytes_min ? cache_ : nullptr;
  entry_cache::key key{place.row.shard, place.row.index};
  if (auto record = cache ? cache->find(key) : nullptr)
    if (auto cached = reopen_events(std::move(record), record_header_bytes);
        matches_row(cached, place))
      return cached;
  auto walks = may_walk && place.row.bytes <= walked_entry_bytes_max;
  auto walked = walks ? walk_to_entry(place) : std::nullopt;
  result<event_batch> batch
    = walked ? std::move(*walked) : read_entry(place, fills_caches);
  if (cache && batch && fills_caches)
    cache->add(key, batch->buffer());
  return batch;
}

result<event_batch> channel_reader::read_entry(const idx_place& place,
                                               bool fills_cache) {
  auto record = from_.get(log_family(place.row.shard), log_key(place.row.index),
                          fills_cache);
  if (!record) {
    // RocksDB's own block checksums speak before ours.
    if (record.error() == ec::corrupt_store)
      return damaged(place, record.error());
    return record.error();
  }
  if (!*record)
    return missing(
      place.first, place.end(),
      damaged(place, {ec::corrupt_record, "the entry is missing"}));
  return open_entry(place, std::move(**record));
}

std::optional<event_batch>
channel_reader::walk_to_entry(const idx_place& place) {
  if (!log_)
    log_.emplace(from_.walk(log_family(place.row.shard)));
  auto key = log_key(place.row.index);
  if (log_->valid()
      && log_->key() == log_key(raft_index{place.row.index.value - 1}))
    log_->next();
  else
    log_->seek(key);
  if (!log_->valid() || log_->key() != key)
    return {};
  // A walk also finds removed entries, even those that were never committed.
  auto batch = open_entry(place, std::string{log_->value()});
  if (!matches_row(batch, place))
    return {};
  return std::move(*batch);
}

result<event_batch> channel_reader::open_entry(const idx_place& place,
                                               std::string record) {
  if (auto ok = decode_record(record); !ok)
    return damaged(place, ok.error());
  auto buffer = std::make_shared<const std::string>(std::move(record));
  auto payload = std::string_view{*buffer}.substr(record_header_bytes);
  auto header = decode_events_header(payload);
  if (!header)
    return damaged(place, header.error());
  // `read` checks the events that it returns, which may be few of many.
  auto batch = reopen_events(std::move(buffer), record_header_bytes);
  if (!batch)
    return damaged(place, batch.error());
  if (header->channel != channel_ || header->first != place.first
      || header->count != place.row.count)
    return damaged(place, {ec::corrupt_record, "idx and entry do not agree"});
  return batch;
}

result<void> channel_reader::read(log_offset from, log_offset end,
                                  uint32_t events_max, uint64_t bytes_max,
                                  std::vector<event_batch>& out,
                                  std::optional<raft_index> applied) {
  if (auto done = look_up_start(); !done)
    return done;
  idx_place place;
  auto found = find(from, place);
  if (!found)
    return found.error();
  // While a follower fetches a snapshot, the new rows may lead to entries of
  // its own that were never committed.
  auto has_entry
    = [&] { return *found && (!applied || place.row.index <= *applied); };
  if (applied && !has_entry())
    return {};
  if (from < end && (!*found || place.first > from))
    return missing(
      from, end,
      damaged_row(from, {ec::corrupt_record, "its row in idx is missing"}));
  uint64_t bytes = 0;
  while (has_entry() && from < end && events_max > 0) {
    // The next read says why something is missing in between.
    if (place.first > from)
      return {};
    if (bytes > 0 && bytes + place.row.bytes > bytes_max)
      return {};
    auto part
      = load_part(place, from, std::min({place.end(), from + events_max, end}),
                  out.size() >= walk_after_entries);
    if (!part) {
      // What was read before the damage is good; the next read meets it again.
      if (!out.empty())
        return {};
      return part.error();
    }
    bytes += part->records().size();
    events_max -= static_cast<uint32_t>(part->size());
    from = part->end_offset();
    out.push_back(std::move(*part));
    // Behind a damaged block a walk does not go on by itself.
    if (idx_.valid()) {
      idx_.next();
      found = current(place);
    }
    if (from < end && events_max > 0 && (!found || !idx_.valid()))
      found = find(from, place);
    // As above: the next read begins with the damage.
    if (!found)
      return {};
  }
  return {};
}

result<log_offset> channel_reader::locate(log_time when, log_offset first,
                                          log_offset end) {
  idx_place place;
  auto low = first;
  auto high = end;
  while (low < high) {
    auto middle = log_offset{low.value + (high - low) / 2};
    auto found = find(middle, place);
    if (!found)
      return found.error();
    if (!*found || place.row.stored_at >= when)
      high = *found ? std::min(middle, place.first) : middle;
    else
      low = place.end();
  }
  // `low` may lie in the trimmed part: the first row at or after it counts.
  auto found = find(low, place);
  if (!found)
    return found.error();
  return *found ? std::max(low, place.first) : end;
}

result<std::optional<idx_place>> channel_reader::place_of(log_offset offset) {
  idx_place place;
  auto found = find(offset, place);
  if (!found)
    return found.error();
  return *found && place.first <= offset ? std::optional{place} : std::nullopt;
}

result<log_offset> channel_reader::start() {
  if (auto done = look_up_start(); !done)
    return done.error();
  return *start_;
}

result<std::optional<idx_place>> channel_reader::last_place() {
  if (auto done = look_up_start(); !done)
    return done.error();
  idx_place last;
  idx_.seek_for_previous(idx_key(channel_, no_offset));
  auto found = current(last);
  if (!found)
    return found.error();
  return *found ? std::optional{last} : std::nullopt;
}

/// A blank record keeps its length, so it makes no difference whether a reclaim
/// came first. The events of a damaged entry count with their mean size.
erased_piece
channel_reader::measure_entry(const idx_place& place,
                              const std::vector<offset_range>& ranges) {
  erased_piece piece{{ranges.front().first, ranges.back().end}};
  for (auto range : ranges)
    piece.events += range.size();
  event_batch entry;
  if (piece.events < place.row.count)
    if (auto loaded = load_entry(place, /*may_walk=*/false,
                                 /*fills_caches=*/false))
      entry = std::move(*loaded);
  // The shares of all events add up to exactly these bytes.
  auto shared_bytes = place.row.bytes - entry.records().size();
  auto share_below
    = [&](uint64_t index) { return shared_bytes * index / place.row.count; };
  for (auto range : ranges) {
    auto first = range.first - place.first;
    auto end = range.end - place.first;
    piece.bytes += share_below(end) - share_below(first);
    if (!entry.empty())
      piece.bytes += entry.slice(first, end).records().size();
  }
  return piece;
}

result<measured_erasures> channel_reader::measure(const erased_set& erased,
                                                  log_offset from) {
  EVENTD_TRY(look_up_start());
  measured_erasures found{.next = erased.next(std::max(from, *start_))};
  uint64_t read_bytes = 0;
  for (size_t entries = 0; found.next && entries < measured_entries_max
                           && read_bytes < measured_bytes_max;
       ++entries) {
    idx_place place;
    if (auto is_written = EVENTD_TRY(find(*found.next, place)); !is_written)
      break;
    auto ranges = erased.ranges({place.first, place.end()});
    if (!ranges.empty()) {
      found.pieces.push_back(measure_entry(place, ranges));
      if (found.pieces.back().events < place.row.count)
        read_bytes += place.row.bytes;
    }
    found.next = erased.next(place.end());
  }
  return found;
}

result<trim_point> channel_reader::retain(const retention_limits& limits,
                                          channel_time now) {
  auto newest = last_place();
  if (!newest || !*newest)
    return newest ? result<trim_point>{trim_point{}} : newest.error();
  const auto& last = **newest;
  auto bytes_end = last.row.bytes_below + last.row.bytes;
  auto is_old = [&](const idx_place& x) {
    return limits.age_ms != 0
           && age_ms({x.row.logged_at, x.row.stored_at}, now) >= limits.age_ms;
  };
  auto is_beyond_size = [&](const idx_place& x) {
    auto bytes = bytes_end - x.row.bytes_below;
    return limits.bytes != 0 && bytes > limits.bytes
           && (!limits.erased_bytes_from
               || bytes - limits.bytes > limits.erased_bytes_from(x.first));
  };
  auto expired = [&](const idx_place& x) {
    if (limits.keep_from && x.end() > *limits.keep_from)
      return false;
    return is_old(x) || is_beyond_size(x)
           || (limits.events != 0 && last.end() - x.end() >= limits.events);
  };
  if (expired(last) && is_old(last))
    return trim_point{last.end(), bytes_end};
  // All limits are monotone in the offset: bisect for the first kept.
  idx_place place;
  log_offset low{0};
  auto high = last.first;
  while (low < high) {
    auto middle = log_offset{low.value + (high - low) / 2};
    auto found = find(middle, place);
    if (!found)
      return found.error();
    if (*found && expired(place))
      low = place.end();
    else
      high = middle;
  }
  // The last entry stays, even where it alone is beyond a limit.
  auto found = find(std::min(low, last.first), place);
  if (!found)
    return found.error();
  return trim_point{place.first,
                    place.row.bytes_below,
                    {place.row.logged_at, place.row.stored_at}};
}

} // namespace eventd::storage
