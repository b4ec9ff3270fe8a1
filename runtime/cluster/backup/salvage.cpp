// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/cluster/backup/salvage.hpp"

#include <filesystem>
#include <random>
#include <tuple>
#include <utility>

#include <spdlog/spdlog.h>

#include "runtime/base/config/directories.hpp"
#include "runtime/base/net/clock.hpp"
#include "runtime/cluster/backup/renewal.hpp"
#include "storage/codec/key.hpp"
#include "storage/model/bytes.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"
#include "storage/rocks/on_disk.hpp"
#include "storage/rocks/own_files.hpp"
#include "storage/rocks/set_aside.hpp"
#include "storage/rocks/table_rows.hpp"
#include "storage/state/identity.hpp"
#include "storage/state/recover.hpp"
#include "storage/state/rescue.hpp"

namespace eventd::runtime {

namespace {

namespace fs = std::filesystem;

/// The new database while it is being built. Nothing else has changed yet.
constexpr std::string_view salvage_draft = "salvage.partial";
/// The same once it is complete. No node starts while this folder exists.
constexpr std::string_view salvage_result = "salvage.ready";
/// A folder in it. The old files go there, and then it gets its final name.
constexpr std::string_view salvage_old = "old";

failure salvage_of_member(const std::string& dir) {
  return {ec::invalid_config, dir
                                + " belongs to a member of a cluster, which "
                                  "gets its data from the others; "
                                  "leave out --salvage, and give --node-id, "
                                  "--cluster-listen and --peers"};
}

/// Sound files may lack events, if an earlier start has not noticed damage.
result<void> check_all_events(const std::string& dir,
                              const std::function<bool()>& interrupted) {
  auto files = EVENTD_TRY(storage::remains::open(dir, interrupted));
  for (shard_id i; i.value < files.shards(); ++i) {
    auto shard = EVENTD_TRY(storage::rescue_shard(files, i, nullptr));
    for (const auto& [id, x] : shard.channels)
      if (auto lost = x.lost(x.row.start, x.row.end); !lost.empty())
        return failure{ec::corrupt_store, "the channel " + x.row.namespace_name
                                            + '/' + x.row.name + " lacks "
                                            + lost};
  }
  return {};
}

/// Reads all that a start reads, every table file, and every channel.
result<void> check_all_files(const std::string& dir,
                             const std::function<bool()>& interrupted) {
  auto db = storage::database::open({dir, 1, true, {}});
  if (!db) // A first start that was cut short leaves no shards.
    return db.error() == ec::not_found ? result<void>{} : db.error();
  auto who = EVENTD_TRY(storage::load_identity(**db));
  if (!who.cluster_id.empty())
    return salvage_of_member(dir);
  for (const auto& x : storage::read_manifest(dir).tables) {
    if (interrupted())
      return failure{ec::shutting_down, "interrupted"};
    EVENTD_TRY(
      storage::check_table(storage::numbered_file(dir, x.first, ".sst")));
  }
  for (shard_id i; who.bootstrapped && i.value < (*db)->shards(); ++i) {
    storage::raft_driver::options options;
    options.shard = i;
    EVENTD_TRY(storage::recover(**db, options, 0));
  }
  return check_all_events(dir, interrupted);
}

/// Returns false if the identity is lost.
bool is_of_cluster(const storage::remains& files) {
  auto row = files.state().find(
    storage::state_key(storage::state_row::identity, shard_id{0}));
  if (row == files.state().end())
    return false;
  auto body = storage::open_row(row->second.value);
  storage::byte_reader in{body ? *body : ""};
  in.fixed<uint64_t>();
  return !in.string().empty();
}

result<void> build_salvaged(const std::string& dir, const fs::path& draft,
                            const std::function<bool()>& interrupted) {
  auto files = EVENTD_TRY(storage::remains::open(dir, interrupted));
  if (is_of_cluster(files))
    return salvage_of_member(dir);
  std::vector<storage::rescued_shard> shards;
  for (shard_id i; i.value < files.shards(); ++i) {
    auto shard = EVENTD_TRY(
      storage::rescue_shard(files, i, shards.empty() ? nullptr : &shards[0]));
    if (i.value == 0 && shard.has_other_servers)
      return salvage_of_member(dir);
    shards.push_back(std::move(shard));
  }
  for (const auto& x : files.findings())
    spdlog::warn("salvage: {}", x);
  reconcile_rescued(shards, files.is_damaged(storage::row_owner::shard));
  if (auto why = make_directories(draft / salvage_old))
    return file_error(draft, why);
  auto db = EVENTD_TRY(storage::write_rescued(files, shards, draft.string()));
  std::string cursors;
  for (uint32_t i = 0; i < shards.size(); ++i)
    for (const auto& x : shards[i].cursors)
      cursors += saved_cursor(i, x.second);
  auto done = renew(*db, cursors, static_cast<uint64_t>(wall_ms()),
                    std::random_device{}());
  return done ? db->flush() : done;
}

void warn_in_salvage(const std::string& text) {
  spdlog::warn("salvage: {}", text);
}

/// The lock, and whatever else the directory holds, stays.
result<void> move_database_files(const fs::path& from, storage::folder_use use,
                                 const fs::path& to) {
  auto files = EVENTD_TRY(storage::list_directory(from.string(), use));
  std::error_code why;
  for (const auto& name : files.own) {
    auto kind = name.substr(0, name.find_first_of("-."));
    if (kind != "CURRENT" && kind != "MANIFEST" && kind != "OPTIONS"
        && kind != "IDENTITY" && kind != "SYNCED" && kind != "LOG"
        && !parse_number(kind))
      continue;
    EVENTD_TRY(storage::move_out_of_the_way(to / name, warn_in_salvage));
    if (fs::rename(from / name, to / name, why); why)
      return file_error(from / name, why);
  }
  why = sync_directory(to);
  if (!why)
    why = sync_directory(from);
  return why ? file_error(from, why) : result<void>{};
}

result<void> keep_damaged_files(const fs::path& dir, const fs::path& old) {
  EVENTD_TRY(move_database_files(dir, storage::folder_use::shared, old));
  std::error_code why;
  fs::path kept;
  for (int n = 1; !why && (kept.empty() || fs::exists(kept, why)); ++n)
    kept = dir / (storage::before_salvage_prefix + std::to_string(n));
  if (!why)
    fs::rename(old, kept, why);
  if (!why)
    why = sync_directory(dir);
  if (why)
    return file_error(dir, why);
  spdlog::warn("salvage: the damaged files are kept in {}; remove it when you "
               "no longer need them, because its space stays in use",
               kept.string());
  why = sync_directory(old.parent_path());
  return why ? file_error(dir, why) : result<void>{};
}

result<void> remove_salvage_draft(const fs::path& draft) {
  std::error_code ignored; // If it stays, the next call says so.
  if (fs::is_directory(draft / salvage_old, ignored))
    fs::remove(draft / salvage_old, ignored); // Only if it is empty.
  return storage::remove_own_folder(draft.string(), {});
}

/// Can be repeated after a crash at any point.
result<void> exchange_salvaged(const fs::path& dir) {
  auto ready = dir / salvage_result;
  auto why = sync_directory(dir);
  if (!why && fs::exists(ready / salvage_old, why))
    EVENTD_TRY(keep_damaged_files(dir, ready / salvage_old));
  if (why)
    return file_error(dir, why);
  EVENTD_TRY(move_database_files(ready, storage::folder_use::temporary, dir));
  spdlog::warn(
    "salvage: done. The newest events and changes may be lost, so every "
    "channel has a new epoch. Deleted objects and permissions may be back: "
    "check the ServiceAccounts, roles, bindings and Secrets");
  EVENTD_TRY(storage::remove_own_folder(ready.string(), {}));
  why = sync_directory(dir);
  return why ? file_error(ready, why) : result<void>{};
}

result<void> salvage_locked(const fs::path& dir,
                            const std::function<bool()>& interrupted) {
  if (!refuse_partial_salvage(dir))
    return exchange_salvaged(dir);
  auto draft = dir / salvage_draft;
  EVENTD_TRY(remove_salvage_draft(draft)); // Of a salvage that was killed.
  spdlog::info("salvage: checking all files in {}", dir.string());
  auto done = check_all_files(dir, interrupted);
  if (done)
    spdlog::info("salvage: nothing is damaged, so nothing changes; a start is "
                 "faster without --salvage");
  if (done || !storage::tells_of_damage(done.error()))
    return done;
  spdlog::warn("salvage: {}", done.error().detail);
  done = build_salvaged(dir, draft, interrupted);
  if (!done) {
    std::ignore = remove_salvage_draft(draft); // The next salvage tries again.
    return failure{done.error().code,
                   done.error().detail + "; nothing has changed"};
  }
  std::error_code why;
  fs::rename(draft, dir / salvage_result, why);
  return why ? file_error(draft, why) : exchange_salvaged(dir);
}

} // namespace

result<void> salvage(const std::string& data_dir,
                     const std::function<bool()>& interrupted) {
  if (storage::damage_mark(data_dir)
      || storage::waits_for_its_cluster(data_dir))
    return salvage_of_member(data_dir);
  if (!storage::has_database_files(data_dir)
      && refuse_partial_salvage(data_dir)) {
    spdlog::warn("salvage: {} has no data, so the node starts empty", data_dir);
    return {};
  }
  storage::directory_lock lock;
  auto done = lock.take(data_dir);
  if (done)
    done = salvage_locked(data_dir, interrupted);
  if (!done)
    return failure{done.error().code, "--salvage: " + done.error().detail};
  return {};
}

result<void> refuse_partial_salvage(const std::string& data_dir) {
  std::error_code ignored; // Opening the directory will report it.
  if (!fs::exists(fs::path{data_dir} / salvage_result, ignored))
    return {};
  return failure{ec::invalid_config,
                 "--data-dir: a salvage of " + data_dir
                   + " has not finished; start with --salvage again"};
}

failure advise_salvage(failure why) {
  if (storage::tells_of_damage(why))
    why.detail += ". Restore a backup, or start once with --salvage, which "
                  "continues with what is readable and keeps the damaged files";
  return why;
}

} // namespace eventd::runtime
