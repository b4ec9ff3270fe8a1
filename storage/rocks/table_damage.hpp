// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include <rocksdb/listener.h>

#include "storage/rocks/block_seal.hpp"

namespace eventd::storage {

/// What the rows of a family look like whose damaged blocks may be resealed:
/// the logs and `idx`, where what is read is checked against what must be
/// there. Null: those of the state, whose keys nothing else would prove.
const row_form* resealed_rows(const std::string& family);

/// Keeps a damaged table outside of `state`, which a compaction meets, from
/// ending all writes: RocksDB else lets nothing be written after that, at no
/// later start either. The block is resealed or replaced, and RocksDB compacts
/// the table a second later; where that can not be, its family is named in
/// `found`. Threads: any. Blocking: see `reseal_block`.
class table_damage : public rocksdb::EventListener {
public:
  explicit table_damage(rocksdb::Env& env) : env_(env) {}

  void OnCompactionCompleted(rocksdb::DB* db,
                             const rocksdb::CompactionJobInfo& x) override;
  void OnBackgroundError(rocksdb::BackgroundErrorReason reason,
                         rocksdb::Status* error) override;

  /// Names of the families that can not be compacted as they are.
  std::set<std::string> found() const;
  bool has_found() const { return has_found_; }
  /// Counts the compactions that have failed at a block and then repaired it.
  uint64_t repairs() const { return repairs_; }
  /// Call it when the family's damaged tables are gone.
  void forget(const std::string& family);
  /// Call it once the database is open, and with none before it closes.
  void set_families(std::vector<rocksdb::ColumnFamilyHandle*> families);

private:
  /// Returns whether the compaction should be tried again.
  bool replace_block(rocksdb::DB& db, const std::string& family,
                     const rocksdb::Status& why);

  rocksdb::Env& env_;
  std::mutex families_mutex_; ///< Held while one of them is in use.
  std::vector<rocksdb::ColumnFamilyHandle*> families_;
  mutable std::mutex mutex_;
  std::set<std::string> found_;
  std::atomic<bool> has_found_{false};
  std::atomic<uint64_t> repairs_{0};
};

} // namespace eventd::storage
