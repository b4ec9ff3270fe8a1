// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/erasure.hpp"

#include <algorithm>
#include <set>

#include "storage/codec/blanks.hpp"
#include "storage/codec/entry.hpp"
#include "storage/codec/key.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"
#include "storage/rocks/database_impl.hpp"
#include "storage/rocks/failure_of.hpp"
#include "storage/rocks/own_files.hpp"
#include "storage/rocks/rocksdb_version.hpp"
#include "storage/rocks/set_aside.hpp"

namespace eventd::storage {

namespace {

/// A compaction can miss a file that RocksDB is moving at the same time. So an
/// erasure checks the result, and tries so often.
constexpr int erase_attempts_max = 4;

/// A compaction repairs only the first damaged block that it meets, so its step
/// is repeated. Beyond this limit, the disk probably does not keep the repairs.
constexpr int repeated_steps_max = 1'000;

constexpr const char* last_row_key = "\xff";
constexpr const char* erased_file = "/RECLAIMED";

/// A write that is cut short leaves an earlier time, which is safe.
result<void> store_erasure_time(const std::string& path, int64_t ms) {
  if (auto moved = move_if_foreign(path + erased_file); !moved)
    return moved;
  auto s = rocksdb::WriteStringToFile(
    rocksdb::Env::Default(), std::to_string(ms), path + erased_file, true);
  return s.ok() ? result<void>{} : failure_of(s, path + erased_file);
}

bool may_have_removed(const log_contents* contents,
                      const reclaim_rules::range& given_up) {
  return contents == nullptr || contents->unlisted_bytes != 0
         || contents->other_bytes > contents->textless_bytes
         || std::ranges::any_of(contents->channels, [&](const auto& x) {
              return given_up.hides(x.id, x.first_end)
                     || given_up.erased_of(x.id).count({x.first, x.end})
                          > x.blanks;
            });
}

bool has_removed_text(std::string_view record,
                      const reclaim_rules::range& given_up) {
  auto command = command_of_record(record);
  if (!holds_events(command))
    return may_hold_text(command);
  auto events = decode_events_header(command);
  if (!events)
    return false;
  auto end = events->first + events->count;
  return given_up.hides(events->channel, end)
         || given_up.erased_of(events->channel).count({events->first, end})
              > count_blanks(command, *events);
}

} // namespace

void erasure::step(uint64_t free_bytes) {
  EVENTD_ASSERT(!is_done());
  free_bytes_ = free_bytes;
  waits_for_.clear();
  auto done = run_stage();
  if (done)
    return;
  if (stage_ == stage::memory || done.error() == ec::shutting_down)
    stage_ = stage::done;
  if (outcome_)
    outcome_ = std::move(done);
}

result<void> erasure::run_stage() {
  if (stage_ == stage::memory) {
    for (uint32_t i = 0; i < db_.shards(); ++i)
      given_up_.push_back(db_.rules().given_up(shard_id{i}));
    sequence_ = db_.impl_->db->GetLatestSequenceNumber();
    auto done = renew_write_ahead_log();
    if (done)
      plan_logs();
    return done;
  }
  if (!steps_.empty()) {
    auto next = steps_.back();
    steps_.pop_back();
    return erase_records(next);
  }
  if (stage_ == stage::tables)
    return erase_rows(state_family, stage::schedule);
  if (stage_ == stage::schedule)
    return erase_rows(schedule_family, stage::unlink);
  return await_unlinks();
}

result<void> erasure::check_room(uint64_t bytes) const {
  if (free_bytes_ >= bytes + left_free_bytes)
    return {};
  return failure{ec::no_space,
                 "rewriting a file needs " + in_mib(bytes + left_free_bytes)
                   + " of free disk, and " + in_mib(free_bytes_) + " are free"};
}

/// Begins a log that is not written over an old one, and brings all that the
/// older logs have into tables.
result<void> erasure::renew_write_ahead_log() {
  EVENTD_TRY(check_room(0));
  auto& logs = *db_.impl_->logs;
  logs.spares().reuse_from(UINT32_MAX);
  // RocksDB keeps a log that is empty. No row has this key.
  write_batch nothing{db_};
  nothing.remove(state_family, state_key(state_row::node, shard_id{0}, "-"));
  auto done = db_.write(nothing, false);
  if (done)
    done = db_.flush(state_family);
  first_new_log_ = logs.newest_log();
  logs.spares().reuse_from(first_new_log_);
  return done ? db_.flush() : done;
}

void erasure::plan_logs() {
  for (uint32_t i = 0; i < db_.shards(); ++i) {
    shard_id shard{i};
    auto judge = [&](const log_contents* contents, log_file& x) {
      db_.rules().judge(shard, contents, x);
      x.is_suspect = x.first < given_up_[i].end
                     && may_have_removed(contents, given_up_[i]);
    };
    auto more = plan_erasure(shard, db_.log_files(shard, judge));
    steps_.insert(steps_.end(), more.begin(), more.end());
  }
  sort_steps(steps_);
  std::ranges::reverse(steps_);
  stage_ = stage::tables;
}

result<void> erasure::erase_records(const reclaim_step& step) {
  auto log = log_family(step.shard);
  auto first = log_key(step.first);
  auto last = log_key(step.last);
  if (step.drops)
    EVENTD_TRY(db_.drop_files(log, first, last));
  auto must_compact = step.has_overlap;
  for (int attempt = 0; attempt < erase_attempts_max; ++attempt) {
    auto found = has_removed_records(step);
    // A compaction that fails at a damaged block replaces it if it can.
    auto is_final = [attempt](const failure& why) {
      return why != ec::corrupt_store || attempt + 1 == erase_attempts_max;
    };
    if (!found && is_final(found.error()))
      return found.error();
    if (found && !*found && !must_compact)
      return {};
    EVENTD_TRY(check_room(step.needs));
    const auto& damage = db_.impl_->damage;
    auto repairs = damage ? damage->repairs() : 0;
    auto done = db_.compact(log, first, last);
    if (!done && damage && damage->repairs() != repairs
        && ++repeated_steps_ <= repeated_steps_max) {
      steps_.emplace_back(step).has_overlap = true; // Forces the compaction.
      return {};
    }
    if (!done && is_final(done.error()))
      return done;
    must_compact = !done;
  }
  return failure{ec::corrupt_store,
                 "a removed entry between " + std::to_string(step.first.value)
                   + " and " + std::to_string(step.last.value) + " of shard "
                   + std::to_string(step.shard.value)
                   + " stays; it may be damaged"};
}

result<bool> erasure::has_removed_records(const reclaim_step& step) const {
  const auto& given_up = given_up_[step.shard.value];
  auto end = log_key(std::min(step.last + 1, given_up.end));
  auto walk = db_.walk(log_family(step.shard), true);
  for (walk.seek(log_key(step.first)); walk.valid() && walk.key() < end;
       walk.next())
    if (has_removed_text(walk.value(), given_up))
      return true;
  EVENTD_TRY(walk.status());
  return false;
}

result<void> erasure::erase_rows(family where, stage next) {
  if (row_bounds_.empty())
    row_bounds_ = db_.impl_->split_rows(where, "", last_row_key);
  auto last = std::move(row_bounds_.back());
  row_bounds_.pop_back();
  if (!row_bounds_.empty())
    return may_have_removed_rows(where, row_bounds_.back(), last, true)
             ? compact_rows(where, row_bounds_.back(), last)
             : result<void>{};
  stage_ = next;
  for (int attempt = 0; attempt < erase_attempts_max; ++attempt) {
    // Under steady writes, there may always be a new mixed file.
    if (!may_have_removed_rows(where, "", last_row_key, false))
      return {};
    EVENTD_TRY(compact_rows(where, "", last_row_key));
  }
  return failure{ec::conflict,
                 "old rows stay in the database; a repair may be using them"};
}

result<void> erasure::compact_rows(family where, std::string_view first,
                                   std::string_view last) {
  auto ok = check_room(std::min(db_.disk_bytes(where), row_compaction_bytes));
  return ok ? db_.compact(where, first, last) : ok;
}

/// When a row reaches the last level, RocksDB drops its older versions and sets
/// its sequence number to 0. A file with 0 and other numbers is mixed: it does
/// not tell how old those are.
bool erasure::may_have_removed_rows(family where, std::string_view first,
                                    std::string_view last,
                                    bool counts_mixed) const {
  rocksdb::ColumnFamilyMetaData all;
  db_.impl_->db->GetColumnFamilyMetaData(db_.impl_->handle_of(where), &all);
  for (const auto& level : all.levels)
    for (const auto& file : level.files)
      if (file.smallestkey <= last && first <= file.largestkey
          && file.largest_seqno != 0 && file.smallest_seqno <= sequence_
          && (counts_mixed || file.smallest_seqno != 0
              || file.largest_seqno <= sequence_))
        return true;
  return false;
}

/// Returns the old logs, and the tables that are not part of the database.
result<std::vector<std::string>> erasure::obsolete_files() const {
  auto& db = *db_.impl_->db;
  std::vector<rocksdb::LiveFileMetaData> tables;
  db.GetLiveFilesMetaData(&tables);
  std::set<std::string> live;
  for (const auto& x : tables)
    live.insert(x.name.substr(x.name.rfind('/') + 1));
  std::vector<std::string> found;
  for (const auto& folder :
       {db.GetName() + '/', db.GetName() + '/' + checkpoint_folder + '/'}) {
    std::vector<std::string> names;
    if (auto s = db.GetEnv()->GetChildren(folder, &names);
        !s.ok() && !s.IsNotFound())
      return failure_of(s, folder);
    for (const auto& name : names)
      if (auto log = wal_number(name);
          (log != 0 && log < first_new_log_)
          || (name.ends_with(".sst") && !live.contains(name)))
        found.push_back(folder + name);
  }
  std::ranges::sort(found);
  return found;
}

/// RocksDB deletes a file only when its last reader is done. Files that become
/// obsolete after the first look are clean, and do not count.
result<void> erasure::await_unlinks() {
  stage_ = stage::done;
  auto found = obsolete_files();
  if (!found)
    return found.error();
  if (!leftovers_)
    leftovers_ = *found;
  std::erase_if(*leftovers_, [&found](const std::string& x) {
    return !std::ranges::binary_search(*found, x);
  });
  if (leftovers_->empty())
    return {};
  // RocksDB forgets a log that it has found empty at the start. These two calls
  // make it search the whole directory.
  auto& db = *db_.impl_->db;
  auto s = db.DisableFileDeletions();
  if (s.ok())
    s = enable_file_deletions(db);
  if (!s.ok())
    return failure_of(s, db.GetName());
  stage_ = stage::unlink;
  waits_for_ = "a backup or a reader still uses " + leftovers_->back();
  return {};
}

result<void> erasure::complete(database& db, int64_t began_ms) {
  const auto& path = db.impl_->db->GetName();
  auto done = remove_set_aside(path);
  return done ? store_erasure_time(path, began_ms) : done;
}

int64_t last_erasure_ms(const std::string& path, int64_t now_ms) {
  std::string text;
  auto s = rocksdb::ReadFileToString(rocksdb::Env::Default(),
                                     path + erased_file, &text);
  if (s.IsPathNotFound())
    return store_erasure_time(path, now_ms) ? now_ms : 0;
  auto ms = parse_number(text).value_or(0);
  return ms <= static_cast<uint64_t>(now_ms) ? static_cast<int64_t>(ms) : 0;
}

} // namespace eventd::storage
