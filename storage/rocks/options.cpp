// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/options.hpp"

#include <rocksdb/cache.h>
#include <rocksdb/filter_policy.h>
#include <rocksdb/flush_block_policy.h>
#include <rocksdb/table.h>

#include "storage/rocks/log_contents.hpp"
#include "storage/rocks/memtable.hpp"
#include "storage/rocks/reclaim_plan.hpp"
#include "storage/rocks/rocksdb_version.hpp"

namespace eventd::storage {

namespace {

/// A short write-ahead log makes the start after a kill quick.
constexpr size_t wal_bytes_max = size_t{64} << 20;

/// A larger write goes to its file in pieces. The write-ahead log copies each
/// piece twice more, so RocksDB's 1 MiB would cost several MB of memory.
constexpr size_t file_buffer_bytes = size_t{256} << 10;

/// A table file goes to the disk in such steps. If it went all at once, the
/// next sync of the write-ahead log would wait for all of it.
constexpr uint64_t table_step_bytes = uint64_t{1} << 20;

/// A compaction writes its output before it removes its input. In `idx` and
/// `state`, new rows lie among old ones. So a compaction takes the files of the
/// first level with all that they overlap on the next, or later one file with
/// about ten of the next level. With these sizes that is about 50 MiB, which
/// fits into the disk's reserve. With RocksDB's defaults it would be several
/// hundred.
constexpr uint64_t row_file_bytes = uint64_t{4} << 20;
constexpr uint64_t row_level_bytes = uint64_t{32} << 20;

/// A block of a log is read and compressed as a whole. Two typical webhooks fit
/// into this size, and larger blocks would save only a tenth more space.
constexpr size_t log_block_bytes_max = size_t{20} << 10;

/// Ends a block before the entry that would overfill it. RocksDB would end it
/// afterwards, so a reader of a small entry would also read a large one.
class log_block_policy : public rocksdb::FlushBlockPolicy {
public:
  bool Update(const rocksdb::Slice& key, const rocksdb::Slice& value) override {
    auto row_bytes = key.size() + value.size();
    auto is_full = bytes_ > 0 && bytes_ + row_bytes > log_block_bytes_max;
    bytes_ = is_full ? row_bytes : bytes_ + row_bytes;
    return is_full;
  }

private:
  size_t bytes_ = 0;
};

class log_block_policies : public rocksdb::FlushBlockPolicyFactory {
public:
  const char* Name() const override { return "eventd.log_blocks"; }

  rocksdb::FlushBlockPolicy*
  NewFlushBlockPolicy(const rocksdb::BlockBasedTableOptions&,
                      const rocksdb::BlockBuilder&) const override {
    return new log_block_policy;
  }
};

} // namespace

rocksdb::ColumnFamilyOptions family_options(const database::options& settings) {
  rocksdb::ColumnFamilyOptions x;
  pin_format(x);
  x.write_buffer_size = settings.memtables_bytes / 2;
  x.memtable_factory = bytewise_memtables();
  x.max_write_buffer_number = 4;
  x.paranoid_file_checks = false;
  x.target_file_size_base = row_file_bytes;
  x.max_bytes_for_level_base = row_level_bytes;
  x.max_compaction_bytes = row_compaction_bytes;
  rocksdb::BlockBasedTableOptions table;
  table.block_size = size_t{16} << 10;
  pin_format(table);
  table.block_cache = rocksdb::NewLRUCache(settings.block_cache_bytes);
  x.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  return x;
}

/// New entries of a log sort after the old ones, so RocksDB moves its files
/// from level to level unchanged. They are rewritten only to free space, and
/// `plan_reclaim` decides how much at a time.
rocksdb::ColumnFamilyOptions log_options(rocksdb::ColumnFamilyOptions x,
                                         bool compresses) {
  if (compresses)
    x.compression = rocksdb::kLZ4Compression;
  auto table = *x.table_factory->GetOptions<rocksdb::BlockBasedTableOptions>();
  table.flush_block_policy_factory = std::make_shared<log_block_policies>();
  table.enable_index_compression = false;
  // With the usual index, a seek or `Get` also reads the first block of newer
  // files, only to learn its key. That block may hold megabytes.
  table.index_type = rocksdb::BlockBasedTableOptions::kBinarySearchWithFirstKey;
  x.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  x.target_file_size_base = rewritten_bytes_max;
  x.max_bytes_for_level_base = 8 * rewritten_bytes_max;
  x.max_compaction_bytes = 8 * rewritten_bytes_max;
  x.table_properties_collector_factories.push_back(log_contents_noted());
  return x;
}

/// Each new event is looked up, and is seldom there: filters spare those reads.
/// They are in the block cache, so that memory does not grow with what waits.
rocksdb::ColumnFamilyOptions schedule_options(rocksdb::ColumnFamilyOptions x) {
  constexpr double filter_bits_a_row = 10;
  auto table = *x.table_factory->GetOptions<rocksdb::BlockBasedTableOptions>();
  table.filter_policy.reset(rocksdb::NewBloomFilterPolicy(filter_bits_a_row));
  table.cache_index_and_filter_blocks = true;
  x.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  return x;
}

rocksdb::DBOptions database_options(const database::options& settings) {
  rocksdb::DBOptions x;
  pin_format(x);
  x.create_if_missing = true;
  x.create_missing_column_families = true;
  // The default mode drops acknowledged data that follows a damaged record.
  x.wal_recovery_mode = rocksdb::WALRecoveryMode::kTolerateCorruptedTailRecords;
  x.track_and_verify_wals_in_manifest = true;
  x.paranoid_checks = true;
  // This lets the kernel read ahead when it sees a replay. Otherwise each entry
  // would wait for the disk.
  x.advise_random_on_open = false;
  x.recycle_log_file_num = 0; // The recovery mode does not allow it.
  x.max_total_wal_size = wal_bytes_max;
  x.db_write_buffer_size = settings.memtables_bytes;
  x.writable_file_max_buffer_size = file_buffer_bytes;
  x.bytes_per_sync = table_step_bytes;
  x.max_background_flushes = static_cast<int>(settings.flush_threads);
  x.max_background_compactions = 1; // The disk's reserve covers only one.
  // RocksDB keeps ten for other files, and rounds up in each part of its cache.
  x.max_open_files = static_cast<int>(settings.open_tables_max) + 10;
  x.table_cache_numshardbits = 1;
  x.max_file_opening_threads = 1; // It opens only a few at the start.
  x.keep_log_file_num = 4;
  x.max_log_file_size = size_t{4} << 20;
  x.info_log_level = rocksdb::InfoLogLevel::WARN_LEVEL;
  x.skip_stats_update_on_db_open = true;
  x.avoid_flush_during_shutdown = false;
  x.manual_wal_flush = false;
  return x;
}

} // namespace eventd::storage
