// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/remains.hpp"

#include <algorithm>
#include <filesystem>
#include <memory>

#include <rocksdb/db.h>
#include <rocksdb/env.h>
#include <rocksdb/sst_file_reader.h>
#include <rocksdb/write_batch.h>

#include "storage/codec/entry.hpp"
#include "storage/codec/key.hpp"
#include "storage/model/bytes.hpp"
#include "storage/model/limits.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"
#include "storage/rocks/database.hpp"
#include "storage/rocks/failure_of.hpp"
#include "storage/rocks/frame_check.hpp"
#include "storage/rocks/on_disk.hpp"
#include "storage/rocks/options.hpp"
#include "storage/rocks/own_files.hpp"
#include "storage/rocks/wal_frame.hpp"

namespace eventd::storage {

namespace {

void keep_newer(remains::rows& all, const table_row& x) {
  if (auto& known = all[x.key]; known.sequence <= x.sequence)
    known = {x.sequence, std::string{x.value}};
}

std::set<uint64_t> numbers_of_files(const std::set<std::string>& names,
                                    std::string_view ending) {
  std::set<uint64_t> out;
  for (std::string_view x : names)
    if (x.ends_with(ending))
      if (auto number = parse_number(x.substr(0, x.size() - ending.size())))
        out.insert(*number);
  return out;
}

/// Reads zeros if there is no such row.
byte_reader body_among(const remains::rows& all, const std::string& key) {
  if (auto found = all.find(key); found != all.end())
    if (auto body = open_row(found->second.value))
      return byte_reader{*body};
  return byte_reader{""};
}

rocksdb::Status
add_linked_family(rocksdb::DB& db, const std::string& name,
                  std::vector<rocksdb::LiveFileMetaData> files) {
  auto options = family_options();
  options.disable_auto_compactions = true;
  for (auto& x : files)
    x.level = options.num_levels - 1;
  rocksdb::ImportColumnFamilyOptions how;
  how.move_files = true;
  rocksdb::ColumnFamilyHandle* handle = nullptr;
  auto s = files.empty()
             ? db.CreateColumnFamily(options, name, &handle)
             : db.CreateColumnFamilyWithImport(
                 options, name, how,
                 {options.comparator->Name(), std::move(files)}, &handle);
  return s.ok() ? db.DestroyColumnFamilyHandle(handle) : s;
}

} // namespace

/// Takes the rows of one write that the table files do not have yet.
class remains::batch_reader : public rocksdb::WriteBatch::Handler {
public:
  batch_reader(remains& to, const manifest& known, uint64_t log)
    : to_(to), known_(known), log_(log) {}

  rocksdb::Status PutCF(uint32_t family, const rocksdb::Slice& key,
                        const rocksdb::Slice& value) override {
    table_row x{key.ToString(), to_.next_sequence_++, value.ToStringView()};
    // A row in a table may have lost its sequence number in a compaction. An
    // older version must not win over it, but may stand in if it is lost.
    auto first = known_.first_logs.find(family);
    auto is_whole = to_.sound_families_.contains(family);
    if (!is_whole || first == known_.first_logs.end() || first->second <= log_)
      to_.add_row(family, x);
    return {};
  }
  rocksdb::Status DeleteCF(uint32_t family,
                           const rocksdb::Slice& key) override {
    return PutCF(family, key, {});
  }
  rocksdb::Status DeleteRangeCF(uint32_t, const rocksdb::Slice&,
                                const rocksdb::Slice&) override {
    ++to_.next_sequence_;
    return {};
  }

private:
  remains& to_;
  const manifest& known_;
  uint64_t log_;
};

result<remains> remains::open(std::string dir,
                              std::function<bool()> interrupted) {
  auto listing = EVENTD_TRY(list_directory(dir));
  auto& names = listing.own;
  if (!listing.doubtful_log.empty()) // Its later frames may be intact.
    names.insert(listing.doubtful_log);
  auto known = read_manifest(dir);
  remains x;
  x.dir_ = std::move(dir);
  x.interrupted_ = std::move(interrupted);
  for (const auto& kind : row_kinds)
    if (known.is_sound && kind.letter != no_letter)
      x.sound_families_.insert(family_id(family_of(kind.owner)));
  auto tables = numbers_of_files(names, ".sst");
  for (const auto& listed : known.tables)
    tables.insert(listed.first);
  for (auto number : tables)
    EVENTD_TRY(x.add_table(number, known));
  for (shard_id i; i.value < limits::shards_max; ++i)
    x.settled_[i].value = body_among(x.state_, state_key(state_row::applied, i))
                            .fixed<uint64_t>();
  for (auto number : numbers_of_files(names, ".log"))
    EVENTD_TRY(x.add_log(number, known));
  auto node = body_among(x.state_, state_key(state_row::node, shard_id{0}));
  node.varint();
  auto shards = node.varint();
  x.logs_.resize(std::max<size_t>({x.logs_.size(), shards, 1}));
  for (const auto& family : known.first_logs)
    if (shards == 0 && family.first >= first_log_family_id
        && !known.marks.contains(family.first))
      x.log_of(family.first);
  for (auto& log : x.logs_)
    std::ranges::stable_sort(log.tables, {},
                             [](const table& y) { return y.about.first_key; });
  return x;
}

bool remains::is_damaged(row_owner owner) const {
  return !sound_families_.contains(family_id(family_of(owner)));
}

raft_index remains::settled(shard_id shard) const {
  return is_damaged(row_owner::shard) ? raft_index{} : settled_.at(shard);
}

log_offset remains::indexed_end(channel_id channel) const {
  auto found = indexed_ends_.find(channel);
  return found == indexed_ends_.end() ? log_offset{} : found->second;
}

remains::shard_log& remains::log_of(uint32_t family) {
  size_t shard = family - first_log_family_id;
  logs_.resize(std::max(logs_.size(), shard + 1));
  return logs_[shard];
}

void remains::add_row(uint32_t family, const table_row& x) {
  const auto* kind = find_row_kind(x.key);
  if (kind != nullptr && family == family_id(family_of(kind->owner))) {
    if (kind->rebuild != row_rebuild::from_rows)
      keep_newer(state_, x);
  } else if (family == idx_family_id) {
    auto at = position_of_idx_key(x.key);
    if (auto row = decode_idx_row(x.value); at && row)
      indexed_ends_[at->channel]
        = std::max(indexed_end(at->channel), at->first + row->count);
  } else if (family - first_log_family_id < limits::shards_max
             && (x.value.empty() || decode_record(x.value))) {
    keep_newer(log_of(family).newest, x);
  }
}

/// A missing file is empty, and pages that the disk cannot read are zeros.
result<std::string> remains::read_file(const std::string& path) {
  constexpr size_t page_bytes = 4'096;
  if (interrupted_ && interrupted_())
    return failure{ec::shutting_down, "interrupted"};
  auto& env = *rocksdb::Env::Default();
  std::unique_ptr<rocksdb::RandomAccessFile> file;
  uint64_t size = 0;
  auto s = env.NewRandomAccessFile(path, &file, {});
  if (s.ok())
    s = env.GetFileSize(path, &size);
  if (!s.ok() && !s.IsPathNotFound() && !tells_of_damage(failure_of(s, path)))
    return failure_of(s, path);
  std::string bytes(size, '\0');
  rocksdb::Slice got;
  if (!s.ok() || file->Read(0, size, &got, bytes.data()).ok())
    return bytes;
  for (size_t at = 0; at < size; at += page_bytes)
    if (!file->Read(at, std::min(page_bytes, size - at), &got, &bytes[at]).ok())
      findings_.insert(path + " has parts that the disk cannot read");
  return bytes;
}

result<void>
remains::read_table(table& x,
                    const std::function<void(const table_row&)>& take) {
  auto bytes = EVENTD_TRY(read_file(x.path));
  auto data
    = std::string_view{bytes}.substr(0, x.data_bytes.value_or(bytes.size()));
  auto is_log = x.about.family >= first_log_family_id;
  auto sound_bytes = each_table_row(data, is_log, [&](const table_row& row) {
    // The search after damage can find rows in the data of an event.
    if (!x.about.last_key.empty()
        && (row.key < x.about.first_key || row.key > x.about.last_key))
      return;
    x.last_sequence = std::max(x.last_sequence, row.sequence);
    take(row);
  });
  x.is_sound = x.data_bytes == sound_bytes;
  if (!x.is_sound) {
    findings_.insert(
      x.path + (bytes.empty() ? " is missing or empty" : " is damaged"));
    sound_families_.erase(x.about.family);
  }
  return {};
}

result<void> remains::add_table(uint64_t number, const manifest& known) {
  if (known.removed_tables.contains(number))
    return {};
  auto is_listed = known.tables.contains(number);
  table x{numbered_file(dir_, number, ".sst"),
          is_listed ? known.tables.at(number) : manifest::table{}};
  rocksdb::SstFileReader reader{rocksdb::Options{}};
  auto s = reader.Open(x.path);
  if (auto about = s.ok() ? reader.GetTableProperties() : nullptr) {
    x.about.family = static_cast<uint32_t>(about->column_family_id);
    x.data_bytes = about->data_size;
    x.has_removals = about->num_deletions + about->num_range_deletions > 0;
  } else if (!is_listed && known.is_sound) {
    return {}; // It was being written.
  }
  if (x.about.family - first_log_family_id >= limits::shards_max)
    return read_table(
      x, [&](const table_row& row) { add_row(x.about.family, row); });
  if (!is_listed) {
    auto found = x.about;
    auto done = read_table(x, [&found](const table_row& row) {
      if (found.first_key.empty())
        found.first_key = row.key;
      found.last_key = row.key;
    });
    if (!done)
      return done;
    x.about = std::move(found);
  }
  auto& log = log_of(x.about.family);
  log.tables.push_back(std::move(x));
  return {};
}

result<void> remains::add_log(uint64_t number, const manifest& known) {
  // No log has more changes than this. A write that is further off stands in
  // the data of an event, where the search after damage has found it.
  constexpr uint64_t changes_max = uint64_t{1} << 26;
  auto path = numbered_file(dir_, number, ".log");
  auto bytes = EVENTD_TRY(read_file(path));
  batch_reader reader{*this, known, number};
  auto has_gap = false;
  auto take = [&](const std::string& write) {
    auto sequence = byte_reader{write}.fixed<uint64_t>();
    if (next_sequence_ != 0 && sequence != next_sequence_) {
      has_gap = true;
      if (sequence < next_sequence_
          || sequence
               > std::max(next_sequence_, known.last_sequence) + changes_max)
        return;
    }
    next_sequence_ = sequence;
    has_gap |= !rocksdb::WriteBatch{write}.Iterate(&reader).ok();
  };
  if (!each_record(claimed_payloads(bytes, wal_number(path)), take) || has_gap)
    findings_.insert(path + " lacks some writes");
  return {};
}

result<bool> remains::walk::next(raft_index& index, std::string& record) {
  auto& log = from_->logs_[shard_.value];
  if (!std::exchange(has_begun_, true))
    waiting_ = log.newest;
  auto take = [this](const table_row& x) { keep_newer(waiting_, x); };
  do {
    while (next_table_ < log.tables.size()
           && (waiting_.empty()
               || log.tables[next_table_].about.first_key
                    <= waiting_.begin()->first))
      EVENTD_TRY(from_->read_table(log.tables[next_table_++], take));
    if (waiting_.empty())
      return false;
    auto row = waiting_.extract(waiting_.begin());
    index = index_of_log_key(row.key());
    record = std::move(row.mapped().value);
  } while (record.empty());
  return true;
}

/// Brings sound table files into a new database without copying them, so that a
/// salvage needs little room on the disk.
result<void> remains::link_logs(const std::string& to,
                                const std::vector<raft_index>& ends) {
  rocksdb::DB* opened = nullptr;
  auto s
    = rocksdb::DB::Open({database_options({}), family_options()}, to, &opened);
  std::unique_ptr<rocksdb::DB> db{opened};
  for (const auto* name : {"state", "idx"})
    if (s.ok())
      s = add_linked_family(*db, name, {});
  for (uint32_t i = 0; s.ok() && i < shards(); ++i) {
    auto& log = logs_[i];
    std::vector<rocksdb::LiveFileMetaData> files;
    std::string reached;
    for (auto x = log.tables.begin(); x != log.tables.end(); ++x) {
      const auto& last = x->about.last_key;
      auto is_alone
        = reached < x->about.first_key
          && (x + 1 == log.tables.end() || last < (x + 1)->about.first_key);
      reached = std::max(reached, last);
      rocksdb::LiveFileMetaData file;
      file.db_path = to;
      file.name = "/link-" + std::filesystem::path{x->path}.stem().string();
      file.largest_seqno = x->last_sequence;
      // The import removes the name that it gets. Where the file system has no
      // links, the caller copies the entries.
      if (!is_alone || !x->is_sound || x->has_removals
          || last >= log_key(ends[i])
          || !db->GetEnv()->LinkFile(x->path, to + file.name).ok())
        continue;
      files.push_back(std::move(file));
      log.linked[last] = x->about.first_key;
    }
    s = add_linked_family(*db, "log-" + std::to_string(i), std::move(files));
  }
  if (s.ok())
    s = db->Close();
  return s.ok() ? result<void>{} : failure_of(s, to);
}

bool remains::is_linked(shard_id shard, raft_index index) const {
  const auto& log = logs_[shard.value];
  auto key = log_key(index);
  auto found = log.linked.lower_bound(key);
  return found != log.linked.end() && found->second <= key
         && !log.newest.contains(key);
}

} // namespace eventd::storage
