// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/rocks/set_aside.hpp"

#include <filesystem>

#include <rocksdb/env.h>

#include "storage/model/try.hpp"
#include "storage/rocks/failure_of.hpp"
#include "storage/rocks/on_disk.hpp"
#include "storage/rocks/own_files.hpp"

namespace eventd::storage {

namespace {

namespace fs = std::filesystem;

constexpr const char* mark_name = "DAMAGED";
/// A file of that name with another start may be somebody else's.
constexpr std::string_view mark_start = "eventd has found damage: ";
constexpr const char* reason_name = "REASON";
constexpr const char* folder_name = "damaged-1";
/// The folder while it is being filled.
constexpr const char* partial_name = "damaged-1.partial";

failure failed(const std::string& what, const std::error_code& code) {
  return {ec::io_error, what + ": " + code.message()};
}

bool is_there(const fs::path& x) {
  std::error_code code;
  return fs::exists(x, code);
}

result<void> sync_directory(const std::string& path) {
  std::unique_ptr<rocksdb::Directory> dir;
  auto* env = rocksdb::Env::Default();
  if (auto s = env->NewDirectory(path, &dir); !s.ok())
    return failure_of(s, path);
  if (auto s = dir->Fsync(); !s.ok())
    return failure_of(s, path);
  return {};
}

result<void> write_text(const std::string& path, const std::string& name,
                        const std::string& text) {
  auto* env = rocksdb::Env::Default();
  auto s
    = rocksdb::WriteStringToFile(env, text + "\n", path + "/" + name, true);
  if (!s.ok())
    return failure_of(s, path + "/" + name);
  return sync_directory(path);
}

/// Under the directory's lock. Foreign files stay.
result<void> move_files(const fs::path& from, const fs::path& partial) {
  std::error_code code;
  auto files = EVENTD_TRY(list_directory(from.string()));
  for (const auto& name : files.own)
    if (fs::rename(from / name, partial / name, code); code)
      return failed((from / name).string(), code);
  if (auto done = sync_directory(partial.string()); !done)
    return done;
  // What is left to be done is known by the partial folder from here on, and
  // the mark does not outlive it: it would have the next life set aside.
  if (auto mark = (from / mark_name).string();
      beginning_of_file(mark).starts_with(mark_start))
    fs::remove(mark, code);
  else
    EVENTD_TRY(move_out_of_the_way(mark));
  if (code)
    return failed((from / mark_name).string(), code);
  if (auto done = sync_directory(from.string()); !done)
    return done;
  // Only a whole folder has the name that is looked for.
  fs::rename(partial, from / folder_name, code);
  if (code)
    return failed(partial.string(), code);
  return sync_directory(from.string());
}

} // namespace

result<void> mark_damaged(const std::string& path, const std::string& why) {
  return write_text(path, mark_name, std::string{mark_start} + why);
}

std::optional<std::string> damage_mark(const std::string& path) {
  std::string text;
  auto* env = rocksdb::Env::Default();
  for (const auto& file : {fs::path{path} / mark_name,
                           fs::path{path} / partial_name / reason_name}) {
    if (!is_there(file))
      continue;
    if (!rocksdb::ReadFileToString(env, file.string(), &text).ok()
        || text.empty())
      return "it is marked as damaged";
    text.pop_back();
    return text.substr(text.starts_with(mark_start) ? mark_start.size() : 0);
  }
  return std::nullopt;
}

bool was_set_aside(const std::string& path) {
  return is_there(fs::path{path} / folder_name)
         || is_there(fs::path{path} / partial_name);
}

bool waits_for_its_cluster(const std::string& path) {
  return was_set_aside(path) && !is_there(fs::path{path} / "CURRENT");
}

result<std::string> set_aside(const std::string& path, const std::string& why) {
  auto folder = (fs::path{path} / folder_name).string();
  if (is_there(folder))
    return failure{ec::corrupt_store,
                   why + "; the data directory was set aside before, in "
                     + folder
                     + ": when its files are no longer needed, remove them, "
                       "and start again"};
  directory_lock lock;
  if (auto taken = lock.take(path); !taken)
    return taken.error();
  auto partial = fs::path{path} / partial_name;
  std::error_code code;
  if (fs::create_directory(partial, code))
    fs::permissions(partial, fs::perms::owner_all, code);
  result<void> done;
  if (code)
    done = failed(partial.string(), code);
  else
    done = write_text(partial.string(), reason_name, why);
  if (done)
    done = move_files(path, partial);
  if (!done)
    return done.error();
  return folder;
}

result<void> remove_set_aside(const std::string& path) {
  EVENTD_TRY(remove_own_folder(path + '/' + folder_name, {reason_name}));
  std::error_code code;
  for (fs::directory_iterator x{path, code}; !code && x != fs::end(x);
       x.increment(code))
    if (x->path().filename().string().starts_with(before_salvage_prefix))
      return failure{ec::conflict,
                     x->path().string()
                       + " still has the files from before a salvage; remove "
                         "it, or move it elsewhere"};
  if (code)
    return failed(path, code);
  return sync_directory(path);
}

} // namespace eventd::storage
