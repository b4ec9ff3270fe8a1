// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/database.hpp"

#include <array>
#include <filesystem>
#include <mutex>

#include <rocksdb/db.h>
#include <rocksdb/env.h>
#include <rocksdb/file_system.h>
#include <rocksdb/write_batch.h>

#include "storage/codec/key.hpp"
#include "storage/rocks/database_impl.hpp"
#include "storage/rocks/failure_of.hpp"
#include "storage/rocks/memtable.hpp"
#include "storage/rocks/on_disk.hpp"
#include "storage/rocks/options.hpp"
#include "storage/rocks/own_file_system.hpp"
#include "storage/rocks/rocksdb_version.hpp"
#include "storage/rocks/set_aside.hpp"
#include "storage/rocks/wal_segment.hpp"

namespace eventd::storage {

namespace {

std::string log_family_name(uint32_t shard) {
  return "log-" + std::to_string(shard);
}

/// An idle node gives its logs and spares back if they are larger than this. It
/// is more than a log and a spare, so that a slow node keeps those.
constexpr uint64_t idle_wal_bytes_max = uint64_t{48} << 20;

/// RocksDB limits its write-ahead log by the size of the batches. So a small
/// batch takes the rest of its last frame, which would be empty anyway.
void pad_to_frame(rocksdb::WriteBatch& rows) {
  constexpr size_t padded_bytes_max = size_t{16} << 10;
  // The header of RocksDB's record, and that of the padding.
  constexpr size_t record_bytes = 7;
  constexpr size_t overhead_bytes = 3;
  static constexpr std::array<char, wal_payload_bytes> zeros{};
  auto last = (rows.GetDataSize() + record_bytes - 1) % wal_payload_bytes + 1;
  if (rows.GetDataSize() < padded_bytes_max
      && last + overhead_bytes < wal_payload_bytes)
    rows.PutLogData({zeros.data(), wal_payload_bytes - last - overhead_bytes});
}

} // namespace

// -- database
// -------------------------------------------------------------------

struct write_batch::impl {
  explicit impl(const database& x) : owner(x) {}
  const database& owner;
  rocksdb::WriteBatch rows;
  feature_set features = 0;
};

database::database(std::unique_ptr<impl> x) : impl_(std::move(x)) {}
database::~database() = default;

result<std::unique_ptr<database::impl>>
database::impl::open(const rocksdb::DBOptions& options,
                     const database::options& x, uint32_t n_shards,
                     feature_set marked) {
  auto self = std::make_unique<impl>(n_shards);
  auto plain = family_options(x);
  auto state = plain;
  state.memtable_insert_with_hint_prefix_extractor = insert_hints(state_family);
  auto idx = plain;
  idx.memtable_insert_with_hint_prefix_extractor = insert_hints(idx_family);
  std::vector<rocksdb::ColumnFamilyDescriptor> families{
    {rocksdb::kDefaultColumnFamilyName, schedule_options(plain)},
    {"state", state},
    {"idx", idx}};
  for (uint32_t i = 0; i < n_shards; ++i) {
    auto log = log_options(plain, x.compresses);
    log.compaction_filter_factory = reclaiming_filter(self->rules, shard_id{i});
    families.emplace_back(log_family_name(i), log);
  }
  auto with_rows = families.size();
  for (const auto& feature : data_features)
    if ((marked & feature.bit) != 0)
      families.emplace_back(feature.mark(), plain);
  rocksdb::DB* opened = nullptr;
  auto s = x.read_only ? rocksdb::DB::OpenForReadOnly(options, x.path, families,
                                                      &self->handles, &opened)
                       : rocksdb::DB::Open(options, x.path, families,
                                           &self->handles, &opened);
  if (!s.ok()) {
    auto why = failure_of(s, x.path);
    // A file that the MANIFEST names is not there.
    if (s.IsPathNotFound())
      why.code = ec::corrupt_store;
    return name_damaged_table(options, x.path, std::move(why));
  }
  self->db.reset(opened);
  self->marked = marked;
  self->compresses = x.compresses;
  for (auto& all = self->handles; all.size() > with_rows; all.pop_back())
    self->marks.emplace_back(all.back());
  return self;
}

void database::impl::start_spares(const options& settings) {
  wal_spares::wiring x;
  x.folder = db->GetName();
  // The logger owns the file system, so the spares must not own the logger.
  auto* log = db->GetDBOptions().info_log.get();
  auto warn_once = [log, tell = settings.warn](std::string what) {
    return
      [log, tell, what = std::move(what),
       first = std::make_shared<std::once_flag>()](const rocksdb::Status& why) {
        auto text = what + ": " + why.ToString();
        rocksdb::Warn(log, "%s", text.c_str());
        if (tell)
          std::call_once(*first, tell,
                         text + "; repeats are only in the file LOG");
      };
  };
  x.warn = warn_once("a spare file for the write-ahead log cannot be used, so "
                     "writes may be slower");
  auto flush = [this, warn = warn_once("cannot begin a new write-ahead log")](
                 const auto& families) {
    rocksdb::FlushOptions options;
    options.wait = false;
    options.allow_write_stall = true;
    if (auto s = db->Flush(options, families); !s.ok())
      warn(s);
  };
  // Each flush begins a new log, and `state` has little to write.
  x.switch_log = [this, flush] { flush(handle_of(state_family)); };
  x.on_idle = [this, flush] {
    if (logs->log_bytes() + logs->spares().bytes() <= idle_wal_bytes_max)
      return;
    logs->spares().rest();
    flush(handles);
  };
  x.on_tick = [this] { mark->sync(); };
  logs->spares().start(std::move(x));
}

result<std::unique_ptr<database>> database::open(const options& x) {
  auto db_options = database_options(x);
  auto files = hide_foreign_files(x.file_system ? x.file_system : real_disk(),
                                  x.path, x.read_only, x.warn);
  if (!files)
    return files.error();
  auto logs = std::make_shared<wal_file_system>(*files);
  auto env = rocksdb::NewCompositeEnv(logs);
  db_options.env = env.get();
  std::shared_ptr<table_damage> damage;
  if (!x.read_only) {
    damage = std::make_shared<table_damage>(*db_options.env);
    db_options.listeners.push_back(damage);
  }
  auto known = families_on_disk(db_options, x.path, x.read_only, x.warn);
  if (!known)
    return known.error();
  auto on_disk = known->shards;
  if (x.read_only && on_disk == 0)
    return failure{ec::not_found, x.path + " holds no eventd database"};
  auto opened = impl::open(db_options, x, on_disk != 0 ? on_disk : x.shards,
                           known->marked);
  if (!opened)
    return opened.error();
  if (!x.read_only && on_disk != 0 && on_disk < x.shards
      && known->marked == 0) {
    // RocksDB makes families one by one. A node that ended in between never
    // wrote a row, and gets the number of shards that it was meant to have.
    std::string row;
    auto s = (*opened)->db->Get({}, (*opened)->handles[1],
                                state_key(state_row::node, shard_id{0}), &row);
    if (!s.ok() && !s.IsNotFound())
      return failure_of(s, x.path);
    if (s.IsNotFound()) {
      opened->reset();
      opened = impl::open(db_options, x, x.shards);
      if (!opened)
        return opened.error();
    }
  }
  (*opened)->logs = std::move(logs);
  (*opened)->env = std::move(env);
  if (damage)
    damage->set_families((*opened)->handles);
  (*opened)->damage = std::move(damage);
  (*opened)->has_copies = x.has_copies;
  if (auto done = (*opened)->check_mark(x.path); !done)
    return done.error();
  if (auto done = check_table_ends(*(*opened)->db); !done)
    return done.error();
  if (!x.read_only) {
    (*opened)->mark = std::make_unique<synced_mark>(x.path, x.warn);
    (*opened)->logs->note_manifest_in(*(*opened)->mark);
  }
  if (!x.read_only && (!x.file_system || x.forces_spares))
    (*opened)->start_spares(x);
  return std::unique_ptr<database>{new database(std::move(*opened))};
}

uint32_t database::shards() const {
  return impl_->shards;
}
std::string database::unique_id() const {
  std::string id;
  (void)impl_->db->GetDbIdentity(id); // It only copies what the start has read.
  return id;
}
reclaim_rules& database::rules() const {
  return impl_->rules;
}

result<void> database::write(write_batch& batch, bool sync) {
  rocksdb::WriteOptions options;
  options.sync = sync;
  std::lock_guard guard{impl_->write_mutex};
  if ((batch.impl_->features & ~impl_->marked) != 0)
    if (auto done = impl_->add_marks(batch.impl_->features); !done)
      return done;
  if (impl_->observer != nullptr)
    if (auto s = batch.impl_->rows.Iterate(impl_->observer); !s.ok())
      return failure_of(s, impl_->db->GetName());
  auto end = impl_->db->GetLatestSequenceNumber()
             + static_cast<uint64_t>(batch.impl_->rows.Count());
  pad_to_frame(batch.impl_->rows);
  auto s = impl_->db->Write(options, &batch.impl_->rows);
  if (s.ok() && sync)
    impl_->mark->note(end, impl_->logs->synced_place());
  if (s.ok())
    return {};
  auto why = failure_of(s, impl_->db->GetName());
  // It would fail at each start, too.
  if (!impl_->has_copies && s.IsCorruption())
    why.detail += "; start with --salvage to keep what is readable";
  if (impl_->has_copies && s.IsCorruption())
    if (auto done = mark_damaged(impl_->db->GetName(), why.detail); !done)
      why.detail += "; " + done.error().detail;
  return why;
}

result<std::optional<std::string>>
database::get(family where, std::string_view key, bool fills_cache) const {
  std::string value;
  std::string damage;
  rocksdb::ReadOptions options;
  options.fill_cache = fills_cache;
  rocksdb::Status s;
  do
    s = impl_->db->Get(options, impl_->handle_of(where), slice(key), &value);
  while (impl_->reseal(where, s, damage));
  if (impl_->can_ignore(where, s)) {
    options.verify_checksums = false;
    s = impl_->db->Get(options, impl_->handle_of(where), slice(key), &value);
  }
  if (s.IsNotFound())
    return std::optional<std::string>{};
  if (!s.ok())
    return failure_of(s, impl_->db->GetName());
  return std::optional<std::string>{std::move(value)};
}

result<void> database::flush() {
  impl_->logs->spares().yield_space();
  rocksdb::FlushOptions options;
  // Or else a stop could wait for a compaction that fails again and again.
  options.allow_write_stall = true;
  if (auto s = impl_->db->Flush(options, impl_->handles); !s.ok())
    return failure_of(s, impl_->db->GetName());
  return {};
}

result<void> database::flush(family where) {
  if (auto s = impl_->db->Flush({}, impl_->handle_of(where)); !s.ok())
    return failure_of(s, impl_->db->GetName());
  return {};
}

// -- write_batch
// ------------------------------------------------------------------

write_batch::write_batch(const database& owner)
  : impl_(std::make_unique<impl>(owner)) {}
write_batch::~write_batch() = default;
write_batch::write_batch(write_batch&&) noexcept = default;
write_batch& write_batch::operator=(write_batch&&) noexcept = default;

void write_batch::put(family where, std::string_view key,
                      std::string_view value) {
  if (where.which == family::kind::state)
    impl_->features |= features_of_state(key, value);
  else if (where.which == family::kind::log)
    impl_->features |= features_of_entry(value);
  impl_->rows.Put(impl_->owner.impl_->handle_of(where), slice(key),
                  slice(value));
}

void write_batch::put(family where, std::string_view key, std::string_view head,
                      std::string_view tail) {
  if (where.which == family::kind::log)
    impl_->features |= features_of_entry(head, tail);
  auto key_slice = slice(key);
  std::array<rocksdb::Slice, 2> parts{slice(head), slice(tail)};
  impl_->rows.Put(impl_->owner.impl_->handle_of(where), {&key_slice, 1},
                  {parts.data(), static_cast<int>(parts.size())});
}

void write_batch::remove(family where, std::string_view key) {
  impl_->rows.Delete(impl_->owner.impl_->handle_of(where), slice(key));
}

void write_batch::remove_range(family where, std::string_view first,
                               std::string_view end) {
  // An empty range would take a sequence number that no table keeps. After a
  // flush, the database would then seem to end before the mark in `SYNCED`.
  if (first == end)
    return;
  EVENTD_ASSERT(!has_insert_hint(where, first));
  impl_->rows.DeleteRange(impl_->owner.impl_->handle_of(where), slice(first),
                          slice(end));
}

size_t write_batch::bytes() const {
  return impl_->rows.GetDataSize();
}
bool write_batch::empty() const {
  return impl_->rows.Count() == 0;
}
void write_batch::clear() {
  impl_->rows.Clear();
  impl_->features = 0;
}

/// RocksDB's own `Checkpoint` would copy and sync the write-ahead log, which
/// delays publishers and needs room on the disk. Links need neither.
result<std::vector<std::pair<std::string, uint64_t>>>
database::checkpoint(const std::string& folder) {
  auto& db = *impl_->db;
  if (auto s = db.DisableFileDeletions(); !s.ok())
    return failure_of(s, db.GetName());
  rocksdb::LiveFilesStorageInfoOptions options;
  options.wal_size_for_flush = UINT64_MAX;
  std::vector<rocksdb::LiveFileStorageInfo> live;
  auto s = db.GetLiveFilesStorageInfo(options, &live);
  std::vector<std::pair<std::string, uint64_t>> files;
  for (const auto& x : live) {
    if (!s.ok())
      break;
    auto name = std::filesystem::path{x.relative_filename}.filename().string();
    auto to = (std::filesystem::path{folder} / name).string();
    s = x.replacement_contents.empty()
          ? db.GetEnv()->LinkFile(x.directory + '/' + name, to)
          : rocksdb::WriteStringToFile(db.GetEnv(), x.replacement_contents, to);
    auto size = impl_->logs->stored_bytes(name).value_or(x.size);
    files.emplace_back(std::move(name), size);
  }
  if (auto enabled = enable_file_deletions(db); s.ok())
    s = enabled;
  if (!s.ok())
    return failure_of(s, folder);
  return files;
}

} // namespace eventd::storage
