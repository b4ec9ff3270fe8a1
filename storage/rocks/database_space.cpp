// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The parts of `database` that free disk space.

#include <rocksdb/convenience.h>
#include <rocksdb/sst_file_reader.h>

#include "storage/codec/key.hpp"
#include "storage/rocks/database_impl.hpp"
#include "storage/rocks/failure_of.hpp"

namespace eventd::storage {

namespace {

/// The memory for the `log_contents` of all table files: enough for 100 000
/// files with a few channels each. Those of further files are read each time.
constexpr size_t kept_notes_bytes_max = size_t{16} << 20;
constexpr size_t note_overhead_bytes = 96;

/// Returns nothing if the file has gone, or cannot be read. Its contents then
/// count as unknown.
std::string read_contents_note(const std::string& path) {
  rocksdb::SstFileReader table{rocksdb::Options{}};
  if (!table.Open(path).ok() || !table.GetTableProperties())
    return {};
  auto notes = table.GetTableProperties()->user_collected_properties;
  return notes[log_contents_name] + notes[textless_bytes_name]
         + notes[blanks_name];
}

/// See `log_file::growth_bytes`.
uint64_t growth_of(const log_file& file, const log_contents& contents,
                   bool compresses) {
  auto plain = contents.unlisted_bytes + contents.other_bytes;
  for (const auto& channel : contents.channels)
    plain += channel.bytes;
  if (plain <= file.bytes)
    return 0;
  auto growth
    = (file.bytes - file.hidden_bytes) * (plain - file.bytes) / file.bytes;
  return compresses ? std::min(growth, file.hidden_bytes) : growth;
}

} // namespace

std::vector<std::string>
database::impl::split_rows(family where, std::string_view first,
                           std::string_view last) const {
  constexpr uint64_t piece_bytes = uint64_t{32} << 20;
  rocksdb::ColumnFamilyMetaData all;
  db->GetColumnFamilyMetaData(handle_of(where), &all);
  std::map<std::string, uint64_t> ends;
  for (const auto& level : all.levels)
    for (const auto& file : level.files)
      if (first <= file.largestkey && file.largestkey + '\0' < last)
        ends[file.largestkey + '\0'] += file.size;
  std::vector<std::string> bounds{std::string{first}};
  uint64_t bytes = 0;
  for (const auto& [key, size] : ends)
    if (bytes += size; bytes >= piece_bytes) {
      bounds.push_back(key);
      bytes = 0;
    }
  bounds.emplace_back(last);
  return bounds;
}

result<void> database::compact(family where, std::string_view first,
                               std::string_view end) {
  rocksdb::CompactRangeOptions options;
  options.bottommost_level_compaction
    = rocksdb::BottommostLevelCompaction::kForceOptimized;
  options.exclusive_manual_compaction = false;
  // In spite of `max_compaction_bytes`, RocksDB takes two files that are far
  // apart with all that lies between them on the next level.
  auto bounds = where.which == family::kind::log
                  ? std::vector{std::string{first}, std::string{end}}
                  : impl_->split_rows(where, first, end);
  rocksdb::Status s;
  for (size_t i = 1; s.ok() && i < bounds.size(); ++i) {
    if (where.which == family::kind::schedule) {
      // A rewrite keeps old and new files apart, and compacts at its end.
      std::lock_guard guard{impl_->write_mutex};
      if (impl_->observer != nullptr)
        return {};
    }
    auto begin = slice(bounds[i - 1]);
    auto limit = slice(bounds[i]);
    s = impl_->db->CompactRange(options, impl_->handle_of(where), &begin,
                                &limit);
  }
  if (s.IsManualCompactionPaused())
    return failure{ec::shutting_down, "compactions are stopped"};
  // Once the disk has been full, RocksDB checks the free space itself.
  if (s.IsCompactionTooLarge())
    return failure{ec::no_space,
                   "RocksDB finds too little free space on the disk"};
  if (!s.ok())
    return failure_of(s, impl_->db->GetName());
  return {};
}

result<uint32_t> database::spare_damaged_families() {
  if (!impl_->damage || !impl_->damage->has_found())
    return 0u;
  std::lock_guard guard{impl_->write_mutex};
  for (const auto& name : impl_->damage->found()) {
    if (impl_->spared.contains(name))
      continue;
    for (auto* handle : impl_->handles)
      if (handle->GetName() == name)
        if (auto s = impl_->db->SetOptions(
              handle, {{"disable_auto_compactions", "true"}});
            !s.ok())
          return failure_of(s, impl_->db->GetName());
    impl_->spared.insert(name);
  }
  return static_cast<uint32_t>(impl_->spared.size());
}

void database::stop_compacting() {
  impl_->db->DisableManualCompaction();
}

result<void> database::drop_files(family where, std::string_view first,
                                  std::string_view last) {
  auto begin = slice(first);
  auto limit = slice(last);
  auto s = rocksdb::DeleteFilesInRange(impl_->db.get(), impl_->handle_of(where),
                                       &begin, &limit);
  if (!s.ok())
    return failure_of(s, impl_->db->GetName());
  return {};
}

std::vector<log_file> database::log_files(shard_id shard) const {
  return log_files(shard,
                   [this, shard](const log_contents* contents, log_file& x) {
                     impl_->rules.judge(shard, contents, x);
                   });
}

std::vector<log_file> database::log_files(shard_id shard,
                                          const file_judge& judge) const {
  auto* handle = impl_->handle_of(log_family(shard));
  rocksdb::ColumnFamilyMetaData family;
  impl_->db->GetColumnFamilyMetaData(handle, &family);
  std::lock_guard guard{impl_->notes_mutex};
  auto& kept = impl_->notes[shard.value];
  auto known = std::exchange(kept, {});
  size_t kept_bytes = 0;
  std::vector<log_file> files;
  for (const auto& level : family.levels)
    for (const auto& file : level.files) {
      log_file x;
      x.first = index_of_log_key(file.smallestkey);
      x.last = index_of_log_key(file.largestkey);
      x.level = level.level;
      x.bytes = file.size;
      auto note = std::move(known[file.file_number]);
      auto needs_note
        = judge || (!impl_->compresses && x.bytes <= small_file_bytes);
      if (note.empty() && needs_note)
        note = read_contents_note(file.db_path + file.name);
      auto contents = needs_note ? log_contents::decode(note) : std::nullopt;
      kept_bytes += note.size() + note_overhead_bytes;
      if (kept_bytes <= kept_notes_bytes_max / impl_->shards)
        kept.emplace(file.file_number, std::move(note));
      if (judge)
        judge(contents ? &*contents : nullptr, x);
      if (contents)
        x.growth_bytes = growth_of(x, *contents, impl_->compresses);
      files.push_back(x);
    }
  return files;
}

uint64_t database::write_ahead_bytes() const {
  return impl_->logs->log_bytes() + impl_->logs->spares().bytes();
}

uint64_t database::disk_bytes(family where) const {
  uint64_t bytes = 0;
  impl_->db->GetIntProperty(impl_->handle_of(where),
                            rocksdb::DB::Properties::kTotalSstFilesSize,
                            &bytes);
  return bytes;
}

} // namespace eventd::storage
