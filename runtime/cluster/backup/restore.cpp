// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/cluster/backup/restore.hpp"

#include <cerrno>
#include <filesystem>
#include <random>
#include <utility>
#include <vector>

#include <fcntl.h>
#include <spdlog/spdlog.h>
#include <sys/file.h>
#include <unistd.h>

#include "actors/base/object/document.hpp"
#include "runtime/base/config/directories.hpp"
#include "runtime/base/net/clock.hpp"
#include "runtime/cluster/backup/backup_file.hpp"
#include "runtime/cluster/backup/open_file.hpp"
#include "runtime/cluster/backup/renewal.hpp"
#include "storage/model/try.hpp"
#include "storage/rocks/own_files.hpp"

namespace eventd::runtime {

namespace {

/// The restore works in this folder of the data directory, because that may be
/// a mount point. No node starts while the folder exists.
constexpr std::string_view restore_folder = "restore.partial";

result<std::vector<std::string>>
names_in_folder(const std::filesystem::path& folder) {
  std::vector<std::string> names;
  std::error_code why;
  for (std::filesystem::directory_iterator x{folder, why};
       !why && x != std::filesystem::end(x); x.increment(why))
    names.push_back(x->path().filename().string());
  if (why)
    return file_error(folder, why);
  return names;
}

/// Writes the files of a backup into a folder, and syncs each.
class unpacker {
public:
  /// @param made gets the path of each file
  unpacker(std::filesystem::path folder,
           std::vector<std::filesystem::path>& made)
    : folder_(std::move(folder)), made_(made) {}

  result<void> take(backup_frame kind, std::string_view payload) {
    if (kind == backup_frame::about)
      return announce(payload);
    if (kind == backup_frame::data)
      return out_.write(payload);
    EVENTD_TRY(out_.is_open() ? out_.sync() : result<void>{});
    if (kind == backup_frame::end) {
      if (!payload.empty())
        spdlog::warn("a file was damaged when the backup was taken, so some "
                     "events may be unreadable: {}",
                     payload);
      return {};
    }
    auto path = folder_ / payload;
    if (auto why = make_directories(path.parent_path(),
                                    std::filesystem::perms::owner_all))
      return file_error(path, why);
    EVENTD_TRY(out_.open(path.string(), O_WRONLY | O_CREAT | O_EXCL));
    made_.push_back(std::move(path));
    return {};
  }

private:
  static result<void> announce(std::string_view text) {
    auto about = actors::parse_document(text);
    if (!about)
      return failure{ec::corrupt_record, "has no description"};
    spdlog::info("restoring the backup of {} from node {}, {} bytes",
                 actors::string_at(*about, "takenAt"),
                 actors::number_at(*about, "node"),
                 actors::number_at(*about, "bytes"));
    if (auto n = actors::number_at(*about, "lacksTotal"))
      spdlog::info("channels whose events are in memory or in an engine, and "
                   "not in the backup: {}",
                   n);
    return {};
  }

  std::filesystem::path folder_;
  std::vector<std::filesystem::path>& made_;
  synced_file out_;
};

result<void> unpack_backup(synced_file& in, const std::filesystem::path& folder,
                           std::vector<std::filesystem::path>& made,
                           const std::function<bool()>& interrupted) {
  unpacker files{folder, made};
  backup_reader reader{[&](backup_frame kind, std::string_view payload) {
    return files.take(kind, payload);
  }};
  std::string buffer(backup_frame_bytes_max, '\0');
  for (;;) {
    if (interrupted())
      return failure{ec::shutting_down, "the restore was interrupted"};
    if (!in.await(POLLIN))
      continue;
    auto n = EVENTD_TRY(in.read(buffer));
    auto done = n == 0 ? reader.finish() : reader.feed({buffer.data(), n});
    if (!done && done.error() != ec::io_error)
      return failure{done.error().code, in.path() + ' ' + done.error().detail};
    if (!done || n == 0)
      return done;
  }
}

result<void> renew_unpacked(const std::filesystem::path& folder) {
  std::string cursors;
  std::error_code why;
  if (!std::filesystem::exists(folder / "CURRENT", why)
      || read_whole_file(folder / earlier_cursors_name, cursors))
    return failure{ec::corrupt_record, "the backup has no database"};
  if (!std::filesystem::remove(folder / earlier_cursors_name, why))
    return file_error(folder, why);
  storage::database::options options;
  options.path = folder.string();
  options.shards = 1; // It keeps those that it has.
  auto db = EVENTD_TRY(storage::database::open(options));
  return renew(*db, cursors, static_cast<uint64_t>(wall_ms()),
               std::random_device{}());
}

/// Moves all out of the folder, and removes it last.
/// @param moved gets the new paths
result<void> move_up(const std::filesystem::path& folder,
                     std::vector<std::filesystem::path>& moved) {
  auto names = EVENTD_TRY(names_in_folder(folder));
  auto parent = folder.parent_path();
  std::error_code why;
  for (const auto& name : names) {
    if (std::filesystem::exists(parent / name, why))
      return failure{ec::already_exists,
                     (parent / name).string()
                       + " has appeared, and a restore overwrites nothing"};
    if (name == "access")
      why = sync_directory(folder / name);
    if (!why)
      std::filesystem::rename(folder / name, parent / name, why);
    if (why)
      return file_error(folder / name, why);
    moved.push_back(parent / name);
  }
  why = sync_directory(parent);
  if (!why && std::filesystem::remove(folder, why))
    why = sync_directory(parent);
  return why ? file_error(parent, why) : result<void>{};
}

/// Makes sure that the directory is empty, and that no other restore uses it.
result<void> claim_directory(const std::string& data_dir, synced_file& lock) {
  EVENTD_TRY(lock.open(data_dir, O_RDONLY | O_DIRECTORY));
  if (::flock(lock.descriptor(), LOCK_EX | LOCK_NB) != 0
      && errno == EWOULDBLOCK)
    return failure{ec::data_dir_in_use,
                   "another restore is writing to " + data_dir};
  auto names = EVENTD_TRY(names_in_folder(data_dir));
  for (const auto& name : names)
    if (name != "lost+found" && name != restore_folder)
      return failure{ec::already_exists,
                     data_dir + " is not empty, and a restore overwrites "
                       + "nothing. Name an empty --data-dir, or leave out "
                         "--restore to start with the data that is there"};
  return {};
}

result<void> remove_restore_folder(const std::filesystem::path& folder) {
  return storage::remove_own_folder(folder.string(),
                                    {"access", earlier_cursors_name});
}

} // namespace

result<void> restore(const std::string& file, const std::string& data_dir,
                     const std::function<bool()>& interrupted) {
  synced_file in;
  EVENTD_TRY(file == "-" ? in.share(STDIN_FILENO, "standard input")
                         : in.open(file, O_RDONLY));
  if (::isatty(in.descriptor()) != 0)
    return failure{ec::invalid_config,
                   "--restore: " + in.path()
                     + " is a terminal; send the backup through a pipe, and in "
                       "a container leave out -t"};
  std::error_code why;
  auto is_new = !std::filesystem::exists(data_dir, why);
  if (why = make_directories(data_dir); why)
    return file_error(data_dir, why);
  synced_file lock;
  EVENTD_TRY(claim_directory(data_dir, lock));
  auto folder = std::filesystem::path{data_dir} / restore_folder;
  EVENTD_TRY(remove_restore_folder(folder)); // Of a restore that was killed.
  why = make_directories(folder, std::filesystem::perms::owner_all);
  std::vector<std::filesystem::path> made;
  auto done = why ? file_error(folder, why)
                  : unpack_backup(in, folder, made, interrupted);
  if (done)
    done = renew_unpacked(folder);
  if (done)
    done = move_up(folder, made);
  if (done) {
    spdlog::info("restored {} into {}; leave out --restore at the next start",
                 in.path(), data_dir);
    return done;
  }
  // If something cannot be removed, the folder stays, and no node starts.
  why.clear();
  for (const auto& x : made)
    if (!why)
      std::filesystem::remove_all(x, why);
  if (!why && remove_restore_folder(folder) && is_new)
    std::filesystem::remove(data_dir, why);
  return done;
}

result<void> refuse_partial_restore(const std::string& data_dir) {
  std::error_code ignored; // Opening the directory will report it.
  if (!std::filesystem::exists(std::filesystem::path{data_dir} / restore_folder,
                               ignored))
    return {};
  return failure{ec::invalid_config,
                 "--data-dir: a restore into " + data_dir
                   + " has not finished; empty the directory, and restore "
                     "again"};
}

} // namespace eventd::runtime
