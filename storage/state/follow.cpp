// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/state/follow.hpp"

#include <algorithm>
#include <unordered_map>

#include "storage/codec/key.hpp"
#include "storage/model/try.hpp"
#include "storage/state/shard_state.hpp"

namespace eventd::storage {

namespace {

/// The progress through the rows of one channel.
struct chain {
  const channel_row& channel;
  followed_rows out;
  bool is_damaged = false; ///< The row at `next` exists, but is damaged.

  log_offset next() const { return out.last ? out.last->end() : channel.start; }
  /// The lowest Raft index that its next entry can have.
  raft_index next_index() const {
    return (out.last ? out.last->row.index : raft_index{}) + 1;
  }
  void put(const idx_place& x) {
    out.last = x;
    out.rows.push_back({row_change::kind::put, idx_family,
                        idx_key(channel.id, x.first), encode_idx_row(x.row)});
  }
};

class follower {
public:
  follower(const database& db, shard_id shard, raft_index applied,
           log_offset upto)
    : db_(db), shard_(shard), applied_(applied), upto_(upto),
      idx_(db.walk(idx_family, true)), log_(db.walk(log_family(shard), true)) {}

  result<std::vector<followed_rows>>
  run(std::span<const channel_row> channels) {
    std::vector<chain> all;
    all.reserve(channels.size());
    for (const auto& channel : channels) {
      auto& x = all.emplace_back(chain{channel, {}});
      EVENTD_TRY(begin(x));
      auto is_open = EVENTD_TRY(follow_whole(x));
      if (is_open)
        open_.emplace(channel.id, &x);
    }
    EVENTD_TRY(read_log());
    EVENTD_TRY(end_open());
    std::vector<followed_rows> out;
    out.reserve(all.size());
    for (auto& x : all)
      out.push_back(std::move(x.out));
    return out;
  }

private:
  /// Searches for the last row before the damage. The rows below a damaged
  /// block can be read, but those above it mostly cannot.
  result<void> begin(chain& x) {
    auto low = x.channel.start;
    auto high = upto_;
    while (low < high) {
      auto middle = low + (high - low) / 2;
      idx_.seek_for_previous(idx_key(x.channel.id, middle));
      if (auto ok = idx_.status(); !ok && ok.error() != ec::corrupt_store)
        return ok;
      auto at = idx_.valid() ? position_of_idx_key(idx_.key()) : std::nullopt;
      if (!at || at->channel != x.channel.id || at->first < x.channel.start) {
        high = middle;
        continue;
      }
      auto value = db_.get(idx_family, idx_key(x.channel.id, at->first));
      if (!value && value.error() != ec::corrupt_store)
        return value.error();
      auto row = value && *value ? decode_idx_row(**value)
                                 : result<idx_row>{failure{ec::corrupt_record}};
      if (!row || row->count == 0 || row->index > applied_) {
        high = middle;
        continue;
      }
      x.out.last = idx_place{at->first, *row};
      low = middle + 1;
    }
    return {};
  }

  /// Follows the intact rows.
  /// @returns whether the next row must be rebuilt from the log
  result<bool> follow_whole(chain& x) {
    while (x.next() <= upto_) {
      auto value = db_.get(idx_family, idx_key(x.channel.id, x.next()));
      if (!value && value.error() != ec::corrupt_store)
        return value.error();
      x.is_damaged = false;
      // If no row was missing so far, an absent row marks the channel's end.
      if (!value || !*value)
        return !value || upto_ != no_offset;
      auto row = decode_idx_row(**value);
      x.is_damaged = !row || row->count == 0;
      if (x.is_damaged)
        return true;
      if (row->index > applied_)
        return false;
      x.out.last = idx_place{x.next(), *row};
    }
    return false;
  }

  /// Reads the log once, for all channels in `open_`.
  result<void> read_log() {
    auto index = applied_ + 1;
    for (const auto& [id, x] : open_)
      index = std::min(index, x->next_index());
    for (log_.seek(log_key(index)); log_.valid() && !open_.empty();
         log_.next()) {
      index = index_of_log_key(log_.key());
      if (index > applied_)
        return {};
      EVENTD_TRY(take(index, log_.value()));
    }
    if (auto ok = log_.status(); !ok && !open_.empty())
      return damaged(index, ok.error());
    return {};
  }

  result<void> take(raft_index index, std::string_view record) {
    auto header = decode_record(record);
    if (!header && is_known(index, record))
      return {};
    if (!header)
      return damaged(index, header.error());
    auto payload = record.substr(record_header_bytes);
    if (header->type != entry_type::command || !holds_events(payload))
      return {};
    auto events = decode_events_header(payload);
    if (!events)
      return damaged(index, events.error());
    auto found = open_.find(events->channel);
    if (found == open_.end() || index < found->second->next_index()
        || events->first < found->second->next())
      return {};
    // An older eventd removed uncommitted entries by range, and the walk may
    // still see them.
    auto stands = db_.get(log_family(shard_), log_key(index));
    if (!stands)
      return damaged(index, stands.error());
    if (!*stands)
      return {};
    auto& x = *found->second;
    if (events->first > x.next())
      return damaged(index, {ec::corrupt_record, "an entry is missing"});
    auto below = x.out.last
                   ? x.out.last->row.bytes_below + x.out.last->row.bytes
                   : x.channel.bytes_below;
    x.put(place_of_entry(shard_, index, payload, *events, below));
    auto is_open = EVENTD_TRY(follow_whole(x));
    if (!is_open)
      open_.erase(found);
    return {};
  }

  /// Whether an intact row of `idx` points to the damaged record. If so, it is
  /// not one of the records that we look for.
  bool is_known(raft_index index, std::string_view record) const {
    if (record.size() < record_header_bytes)
      return false;
    auto events = decode_events_header(record.substr(record_header_bytes));
    if (!events)
      return false;
    auto value = db_.get(idx_family, idx_key(events->channel, events->first));
    if (!value || !*value)
      return false;
    auto row = decode_idx_row(**value);
    return row && row->shard == shard_ && row->index == index;
  }

  /// Finishes the channels for which the log has no more entries.
  result<void> end_open() {
    for (auto& [id, x] : open_) {
      if (x->is_damaged)
        return failure{ec::corrupt_record,
                       name(x->channel) + ", offset "
                         + std::to_string(x->next().value)
                         + ": its row is damaged, and its entry is missing"};
      // A tombstone marks the end, even if the block below it cannot be read.
      if (upto_ == no_offset)
        x->out.rows.push_back(
          {row_change::kind::remove, idx_family, idx_key(id, x->next()), {}});
    }
    return {};
  }

  failure damaged(raft_index index, const failure& why) const {
    return {ec::corrupt_record, name(open_.begin()->second->channel)
                                  + ": shard " + std::to_string(shard_.value)
                                  + ", entry " + std::to_string(index.value)
                                  + ": " + why.detail};
  }

  static std::string name(const channel_row& x) {
    return "channel " + x.namespace_name + "/" + x.name;
  }

  const database& db_;
  shard_id shard_;
  raft_index applied_;
  log_offset upto_;
  cursor idx_;
  cursor log_;
  /// Those that still need the log.
  std::unordered_map<channel_id, chain*> open_;
};

} // namespace

idx_place place_of_entry(shard_id shard, raft_index index,
                         std::string_view payload, const events_header& header,
                         uint64_t bytes_below) {
  idx_place x;
  x.first = header.first;
  x.row.shard = shard;
  x.row.index = index;
  x.row.count = header.count;
  x.row.bytes = static_cast<uint32_t>(payload.size());
  x.row.bytes_below = bytes_below;
  x.row.logged_at = header.logged_at;
  x.row.stored_at = header.stored_at;
  return x;
}

result<followed_rows> follow_rows(const database& db, shard_id shard,
                                  const channel_row& channel,
                                  raft_index applied, log_offset upto) {
  auto x = EVENTD_TRY(follower{db, shard, applied, upto}.run({&channel, 1}));
  return std::move(x.front());
}

result<std::vector<followed_rows>>
follow_ends(const database& db, shard_id shard,
            std::span<const channel_row> channels, raft_index applied) {
  return follower{db, shard, applied, no_offset}.run(channels);
}

} // namespace eventd::storage
