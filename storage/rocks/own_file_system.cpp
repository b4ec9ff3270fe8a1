// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/own_file_system.hpp"

#include <filesystem>
#include <mutex>
#include <optional>
#include <utility>
#include <vector>

#include <rocksdb/file_system.h>

#include "storage/model/try.hpp"
#include "storage/rocks/on_disk.hpp"
#include "storage/rocks/set_aside.hpp"

namespace eventd::storage {

using rocksdb::FileOptions;
using rocksdb::IODebugContext;
using rocksdb::IOOptions;
using rocksdb::IOStatus;

namespace {

class own_file_system : public rocksdb::FileSystemWrapper {
public:
  own_file_system(const std::shared_ptr<rocksdb::FileSystem>& disk,
                  const std::string& dir, std::set<std::string> own,
                  warning_sink warn)
    : FileSystemWrapper(disk), dir_(folder_of(dir + "/x")),
      warn_(std::move(warn)), own_(std::move(own)) {}

  const char* Name() const override { return "eventd.own_file_system"; }

  IOStatus GetChildren(const std::string& dir, const IOOptions& options,
                       std::vector<std::string>* names,
                       IODebugContext* debug) override {
    auto s = target()->GetChildren(dir, options, names, debug);
    if (folder_of(dir + "/x") == dir_) {
      std::lock_guard guard{mutex_};
      std::erase_if(*names,
                    [this](const auto& x) { return !own_.contains(x); });
    } else {
      // That is a checkpoint, or RocksDB's folder `archive`, which we never
      // use.
      std::erase_if(*names, [&dir](const auto& x) {
        return !looks_like_own_file(dir + '/' + x);
      });
    }
    return s;
  }

  IOStatus NewWritableFile(const std::string& path, const FileOptions& options,
                           std::unique_ptr<rocksdb::FSWritableFile>* out,
                           IODebugContext* debug) override {
    auto s = claim(path);
    return s.ok() ? target()->NewWritableFile(path, options, out, debug) : s;
  }

  IOStatus ReuseWritableFile(const std::string& path,
                             const std::string& old_path,
                             const FileOptions& options,
                             std::unique_ptr<rocksdb::FSWritableFile>* out,
                             IODebugContext* debug) override {
    auto s = claim(path);
    return s.ok()
             ? target()->ReuseWritableFile(path, old_path, options, out, debug)
             : s;
  }

  IOStatus NewLogger(const std::string& path, const IOOptions& options,
                     std::shared_ptr<rocksdb::Logger>* out,
                     IODebugContext* debug) override {
    auto s = claim(path);
    return s.ok() ? target()->NewLogger(path, options, out, debug) : s;
  }

  IOStatus RenameFile(const std::string& from, const std::string& to,
                      const IOOptions& options,
                      IODebugContext* debug) override {
    auto s = claim(to);
    if (s.ok())
      s = target()->RenameFile(from, to, options, debug);
    if (s.ok())
      release(from);
    return s;
  }

  IOStatus DeleteFile(const std::string& path, const IOOptions& options,
                      IODebugContext* debug) override {
    if (is_foreign(path))
      return IOStatus::PathNotFound(path);
    auto s = target()->DeleteFile(path, options, debug);
    if (s.ok() || s.IsPathNotFound())
      release(path);
    return s;
  }

private:
  static std::filesystem::path folder_of(const std::string& path) {
    return std::filesystem::path{path}.lexically_normal().parent_path();
  }

  /// Returns "" for a file in another folder.
  std::string name_of(const std::string& path) const {
    return folder_of(path) == dir_ ? path.substr(path.rfind('/') + 1) : "";
  }

  bool is_foreign(const std::string& path) const {
    auto name = name_of(path);
    std::lock_guard guard{mutex_};
    return !name.empty() && !own_.contains(name);
  }

  IOStatus claim(const std::string& path) {
    if (!is_foreign(path))
      return IOStatus::OK();
    if (auto moved = move_out_of_the_way(path, warn_); !moved)
      return IOStatus::IOError(moved.error().detail);
    std::lock_guard guard{mutex_};
    own_.insert(name_of(path));
    return IOStatus::OK();
  }

  void release(const std::string& path) {
    auto name = name_of(path);
    std::lock_guard guard{mutex_};
    own_.erase(name);
  }

  const std::filesystem::path dir_;
  const warning_sink warn_;
  mutable std::mutex mutex_;  ///< Never held for I/O.
  std::set<std::string> own_; ///< Guarded by `mutex_`.
};

/// Frees the names that every start needs. In a directory that eventd has used,
/// such a file may be a damaged one of ours, and that must not stop the node.
result<void> clear_the_way(const std::string& dir,
                           const directory_listing& listing,
                           const warning_sink& warn) {
  auto is_used = listing.has_database || was_set_aside(dir);
  for (const auto& name : listing.in_the_way) {
    if (!is_used)
      return failure{ec::invalid_config,
                     dir + '/' + name
                       + " is not eventd's, and eventd needs that name; move "
                         "it elsewhere, or choose another --data-dir"};
    EVENTD_TRY(move_out_of_the_way(dir + '/' + name, warn));
  }
  return {};
}

} // namespace

result<std::shared_ptr<rocksdb::FileSystem>>
hide_foreign_files(std::shared_ptr<rocksdb::FileSystem> disk,
                   const std::string& dir, bool read_only, warning_sink warn) {
  directory_lock lock;
  std::error_code ignored; // The listing reports it.
  if (!read_only && std::filesystem::exists(dir, ignored))
    EVENTD_TRY(lock.take(dir));
  auto listing = EVENTD_TRY(list_directory(dir));
  if (!listing.doubtful_log.empty())
    return failure{
      ec::corrupt_store,
      dir + '/' + listing.doubtful_log
        + " has the name of a write-ahead log that may be needed, "
          "but not its content; it is damaged, unless you have put "
          "it there. Only in that case, move it elsewhere"};
  if (!read_only)
    EVENTD_TRY(clear_the_way(dir, listing, warn));
  return std::shared_ptr<rocksdb::FileSystem>{std::make_shared<own_file_system>(
    disk, dir, std::move(listing.own), std::move(warn))};
}

} // namespace eventd::storage
