// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/reclaim.hpp"

#include <rocksdb/compaction_filter.h>

#include "storage/codec/blanks.hpp"
#include "storage/codec/entry.hpp"
#include "storage/codec/key.hpp"
#include "storage/model/limits.hpp"

namespace eventd::storage {

namespace {

/// A file is worth rewriting even if its last few entries, fewer than so many,
/// lie above the Raft start: the newest file always has some.
constexpr uint64_t last_entries = limits::shard_newest_entries;

/// Removes log records that `reclaim_rules` gives up, and blanks erased events.
class log_filter : public rocksdb::CompactionFilter {
public:
  log_filter(const reclaim_rules& rules, shard_id shard)
    : rules_(rules), shard_(shard) {}

  const char* Name() const override { return "eventd.log_filter"; }

  bool Filter(int, const rocksdb::Slice& key, const rocksdb::Slice& value,
              std::string* new_value, bool* has_changed) const override {
    auto index = index_of_log_key(key.ToStringView());
    if (rules_.removable(shard_, index, value.ToStringView()))
      return true;
    if (auto blanked = rules_.blanked(shard_, index, value.ToStringView())) {
      *new_value = std::move(*blanked);
      *has_changed = true;
    }
    return false;
  }

private:
  const reclaim_rules& rules_;
  shard_id shard_;
};

/// Makes a filter for each compaction of one shard's log.
class log_filter_factory : public rocksdb::CompactionFilterFactory {
public:
  log_filter_factory(const reclaim_rules& rules, shard_id shard)
    : rules_(rules), shard_(shard) {}

  const char* Name() const override { return "eventd.log_filter_factory"; }

  std::unique_ptr<rocksdb::CompactionFilter>
  CreateCompactionFilter(const rocksdb::CompactionFilter::Context&) override {
    return std::make_unique<log_filter>(rules_, shard_);
  }

private:
  const reclaim_rules& rules_;
  shard_id shard_;
};

} // namespace

reclaim_rules::reclaim_rules(uint32_t shards) : shards_(shards) {}

void reclaim_rules::set_raft_start(shard_id shard, raft_index index) {
  auto& x = shards_[shard.value];
  std::lock_guard guard{x.mutex};
  if (x.own.end >= index)
    return;
  x.own.end = index;
  ++version_;
}

void reclaim_rules::set_channel_start(shard_id shard, channel_id channel,
                                      log_offset start) {
  auto& x = shards_[shard.value];
  std::lock_guard guard{x.mutex};
  x.own.starts[channel] = start;
  ++version_;
}

void reclaim_rules::set_erased(shard_id shard, channel_id channel,
                               erased_set erased) {
  auto& x = shards_[shard.value];
  std::lock_guard guard{x.mutex};
  if (erased.empty())
    x.own.erased.erase(channel);
  else
    x.own.erased[channel] = std::move(erased);
}

erased_set reclaim_rules::erased(shard_id shard, channel_id channel) const {
  const auto& x = shards_[shard.value];
  std::lock_guard guard{x.mutex};
  return x.own.erased_of(channel);
}

void reclaim_rules::close_channel(shard_id shard, channel_id channel) {
  auto& x = shards_[shard.value];
  std::lock_guard guard{x.mutex};
  x.own.starts.erase(channel);
  x.own.erased.erase(channel);
  ++version_;
}

void reclaim_rules::set_copied(shard_id shard, range copied) {
  auto& x = shards_[shard.value];
  std::lock_guard guard{x.mutex};
  if (x.copied == copied)
    return;
  x.copied = std::move(copied);
  ++version_;
}

bool reclaim_rules::removable(shard_id shard, raft_index index,
                              std::string_view record) const {
  const auto& of_shard = shards_[shard.value];
  std::lock_guard guard{of_shard.mutex};
  const auto& x = of_shard.at(index);
  if (index >= x.end)
    return false;
  auto header = decode_record(record);
  if (!header)
    return false;
  auto payload = record.substr(record_header_bytes);
  if (header->type != entry_type::command || !holds_events(payload))
    return true;
  auto events = decode_events_header(payload);
  return events && x.hides(events->channel, events->first + events->count);
}

std::optional<std::string>
reclaim_rules::blanked(shard_id shard, raft_index index,
                       std::string_view record) const {
  auto payload = command_of_record(record);
  if (!holds_events(payload))
    return {};
  auto events = decode_events_header(payload);
  erased_set erased;
  {
    const auto& x = shards_[shard.value];
    std::lock_guard guard{x.mutex};
    if (events && index < x.own.end)
      erased = x.own.erased_of(events->channel);
  }
  return erased.empty() ? std::nullopt : blank_erased(record, *events, erased);
}

reclaim_rules::range reclaim_rules::given_up(shard_id shard) const {
  const auto& x = shards_[shard.value];
  std::lock_guard guard{x.mutex};
  return x.own;
}

void reclaim_rules::judge(shard_id shard, const log_contents* contents,
                          log_file& x) const {
  x.hidden_bytes = 0;
  x.is_hidden = false;
  const auto& of_shard = shards_[shard.value];
  std::lock_guard guard{of_shard.mutex};
  const auto& rules = of_shard.at(x.last);
  if (x.first >= rules.end || x.last >= rules.end + last_entries)
    return;
  if (contents == nullptr) {
    x.hidden_bytes = x.bytes;
    return;
  }
  uint64_t listed = 0;
  uint64_t hidden = 0;
  for (const auto& part : contents->channels) {
    listed += part.bytes;
    auto found = rules.starts.find(part.id);
    if (found == rules.starts.end() || part.end <= found->second)
      hidden += part.bytes;
    else if (part.first_end < found->second)
      hidden += part.bytes * (found->second - part.first_end)
                / (part.end - part.first_end);
  }
  auto all = listed + contents->unlisted_bytes + contents->other_bytes;
  // A copied file is rewritten and not dropped, because its rule may end first.
  x.is_hidden = &rules == &of_shard.own && hidden == listed
                && contents->unlisted_bytes == 0 && x.last < rules.end;
  if (listed != 0)
    hidden += contents->unlisted_bytes * hidden / listed;
  hidden += contents->other_bytes;
  x.hidden_bytes = all == 0 ? x.bytes : x.bytes * hidden / all;
}

std::shared_ptr<rocksdb::CompactionFilterFactory>
reclaiming_filter(const reclaim_rules& rules, shard_id shard) {
  return std::make_shared<log_filter_factory>(rules, shard);
}

} // namespace eventd::storage
