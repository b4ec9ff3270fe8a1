// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/schedule_rewrite.hpp"

#include <algorithm>
#include <set>

#include "storage/model/try.hpp"
#include "storage/rocks/database_impl.hpp"
#include "storage/rocks/failure_of.hpp"
#include "storage/rocks/manifest.hpp"

namespace eventd::storage {

namespace {

/// The changes that a rewrite remembers: about 100 MiB. Beyond them, the caller
/// has to read its rows again.
constexpr size_t changed_keys_max = 1'000'000;
constexpr size_t changed_ranges_max = 256;

/// The LOG WRITER waits while a piece is written.
constexpr size_t rewrite_piece_bytes = size_t{1} << 20;

/// Returns a family's table files, those with the oldest data first.
std::vector<rocksdb::SstFileMetaData>
tables_by_age(rocksdb::DB& db, rocksdb::ColumnFamilyHandle* handle) {
  rocksdb::ColumnFamilyMetaData all;
  db.GetColumnFamilyMetaData(handle, &all);
  std::vector<rocksdb::SstFileMetaData> tables;
  for (const auto& level : all.levels)
    tables.insert(tables.begin(), level.files.rbegin(), level.files.rend());
  return tables;
}

} // namespace

struct schedule_rewrite::changes final : rocksdb::WriteBatch::Handler {
  rocksdb::Status PutCF(uint32_t id, const rocksdb::Slice& key,
                        const rocksdb::Slice&) override {
    return DeleteCF(id, key);
  }

  rocksdb::Status DeleteCF(uint32_t id, const rocksdb::Slice& key) override {
    if (id == schedule_family_id && !is_full())
      keys.insert(key.ToString());
    return {};
  }

  rocksdb::Status DeleteRangeCF(uint32_t id, const rocksdb::Slice& first,
                                const rocksdb::Slice& end) override {
    if (id == schedule_family_id && !is_full())
      ranges.emplace_back(first.ToString(), end.ToString());
    return {};
  }

  bool is_full() const {
    return keys.size() >= changed_keys_max
           || ranges.size() >= changed_ranges_max;
  }

  bool contains(const std::string& key) const {
    auto covers
      = [&key](const auto& x) { return x.first <= key && key < x.second; };
    return keys.contains(key) || std::ranges::any_of(ranges, covers);
  }

  std::set<std::string> keys;
  std::vector<std::pair<std::string, std::string>> ranges;
};

bool schedule_rewrite::is_needed(const database& db) {
  const auto& damage = db.impl_->damage;
  return damage && damage->found().contains(rocksdb::kDefaultColumnFamilyName);
}

schedule_rewrite::schedule_rewrite(database& db)
  : owner_(db), impl_(*db.impl_) {}

schedule_rewrite::~schedule_rewrite() {
  observe(nullptr);
}

void schedule_rewrite::observe(std::unique_ptr<changes> next) {
  std::lock_guard guard{impl_.write_mutex};
  changes_.swap(next);
  impl_.observer = changes_.get();
}

void schedule_rewrite::watch() {
  observe(std::make_unique<changes>());
}

result<void> schedule_rewrite::allow_compactions(bool is_allowed) {
  auto s = impl_.db->SetOptions(
    impl_.handle_of(schedule_family),
    {{"disable_auto_compactions", is_allowed ? "false" : "true"}});
  return s.ok() ? result<void>{} : failure_of(s, impl_.db->GetName());
}

result<void> schedule_rewrite::begin() {
  watch();
  EVENTD_TRY(allow_compactions(false));
  EVENTD_TRY(owner_.flush(schedule_family));
  old_files_.clear();
  for (const auto& table :
       tables_by_age(*impl_.db, impl_.handle_of(schedule_family))) {
    if (table.being_compacted)
      return failure{ec::overloaded, "a compaction is still running"};
    old_files_.push_back(table.name);
  }
  return {};
}

result<void> schedule_rewrite::put_some(rows& left) {
  EVENTD_ASSERT(changes_ != nullptr);
  std::lock_guard guard{impl_.write_mutex};
  if (changes_->is_full())
    return failure{ec::conflict, "too many have changed during the copy"};
  rocksdb::WriteBatch batch;
  for (size_t bytes = 0; !left.empty() && bytes < rewrite_piece_bytes;
       left.pop_back()) {
    const auto& [key, value] = left.back();
    bytes += key.size() + value.size();
    if (!changes_->contains(key))
      batch.Put(impl_.handle_of(schedule_family), key, value);
  }
  auto s = impl_.db->Write({}, &batch);
  return s.ok() ? result<void>{} : failure_of(s, impl_.db->GetName());
}

/// RocksDB refuses to delete a file that has an older one below it, so no
/// removed row can come back.
result<void> schedule_rewrite::delete_old_files() {
  for (const auto& name : old_files_)
    if (auto s = impl_.db->DeleteFile(name); !s.ok())
      return failure_of(s, impl_.db->GetName());
  // `DeleteFile` skips a file that is being compacted, and reports success.
  for (const auto& table :
       tables_by_age(*impl_.db, impl_.handle_of(schedule_family)))
    if (std::ranges::count(old_files_, table.name) > 0)
      return failure{ec::conflict, "a compaction uses the old files"};
  return {};
}

result<void> schedule_rewrite::finish() {
  EVENTD_TRY(owner_.flush(schedule_family));
  EVENTD_TRY(delete_old_files());
  observe(nullptr);
  {
    std::lock_guard guard{impl_.write_mutex};
    impl_.damage->forget(rocksdb::kDefaultColumnFamilyName);
    impl_.spared.erase(rocksdb::kDefaultColumnFamilyName);
  }
  // Once it may compact, RocksDB holds up all writes while its first level has
  // many files. If this fails, that is all the harm.
  (void)owner_.compact(schedule_family, "", "\xff");
  return allow_compactions(true);
}

} // namespace eventd::storage
