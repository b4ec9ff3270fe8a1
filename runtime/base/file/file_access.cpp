// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/file/file_access.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <string_view>
#include <system_error>
#include <utility>

#include <dirent.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

constexpr uint32_t zfs_magic = 0x2fc12fc1;

/// If a folder never stops changing, the last scan counts.
constexpr int scans_max = 5;

constexpr unsigned wanted_facts = STATX_BASIC_STATS | STATX_BTIME;

std::string system_words(int code) {
  return std::generic_category().message(code);
}

failure system_failure(int code, const std::string& path) {
  return {code == ENOENT || code == ENOTDIR ? ec::not_found : ec::io_error,
          "'" + path + "' cannot be read: " + system_words(code)};
}

/// Returns a path that opens the same file again, whatever its name is now.
std::string own_path(int fd) {
  return "/proc/self/fd/" + std::to_string(fd);
}

/// "/srv/in" is in "/srv", in "/srv/in" and in "/", but not in "/srv/i".
bool is_in(std::string_view path, std::string_view folder) {
  if (folder.ends_with('/'))
    folder.remove_suffix(1);
  return path.starts_with(folder)
         && (path.size() == folder.size() || path[folder.size()] == '/');
}

int64_t ms_of(const struct statx_timestamp& x) {
  return std::max<int64_t>(x.tv_sec * 1'000 + x.tv_nsec / 1'000'000, 0);
}

actors::folder_entry named_entry(std::string name, const struct statx& x) {
  actors::folder_entry made{std::move(name), x.stx_ino, x.stx_size,
                            ms_of(x.stx_mtime)};
  if ((x.stx_mask & STATX_BTIME) != 0)
    made.born_ms = ms_of(x.stx_btime);
  made.device = makedev(x.stx_dev_major, x.stx_dev_minor);
  return made;
}

/// Reads the metadata of an open file.
bool look_at(int fd, struct statx& to) {
  return ::statx(fd, "", AT_EMPTY_PATH, wanted_facts, &to) == 0;
}

/// A scan may miss a log that is rotated meanwhile under both of its names, and
/// the log would lose its position. So a scan counts only when the next one
/// finds nothing new.
struct folder_scan {
  const file_rules& rules;
  DIR* names;
  const std::string& path;
  std::map<std::pair<std::string, ino_t>, actors::folder_entry> files = {};
  std::map<std::string, std::string> refused = {};
  /// The target of each allowed link. It may be missing.
  std::map<std::string, std::filesystem::path> targets = {};
  bool is_confirmed = false;

  /// Reads all names, and looks only at the files that are new.
  result<void> run() {
    auto before = std::exchange(files, {});
    is_confirmed = true;
    ::rewinddir(names);
    for (errno = 0; const auto* x = ::readdir(names); errno = 0) {
      std::string name{static_cast<const char*>(x->d_name)};
      if (auto known = before.extract({name, x->d_ino}))
        files.insert(std::move(known));
      else
        add(name, *x);
      if (std::max(files.size(), targets.size()) + refused.size()
          > actors::folder_files_max)
        return failure{ec::overloaded,
                       "'" + path + "' has more than "
                         + std::to_string(actors::folder_files_max)
                         + " files: move the finished ones away"};
    }
    if (errno != 0)
      return system_failure(errno, path);
    is_confirmed = is_confirmed && before.empty();
    return {};
  }

  void add(const std::string& name, const dirent& x) {
    struct statx facts{};
    auto is_known = false;
    if (x.d_type == DT_LNK) {
      is_known = follow(name, facts);
    } else if (x.d_type == DT_REG || x.d_type == DT_UNKNOWN) {
      is_known = ::statx(::dirfd(names), name.c_str(), AT_SYMLINK_NOFOLLOW,
                         wanted_facts, &facts)
                 == 0;
      if (!is_known && errno != ENOENT)
        refused[name] = system_words(errno);
      else if (!is_known)
        is_confirmed = false;
      else if (S_ISLNK(facts.stx_mode))
        is_known = follow(name, facts);
    }
    if (is_known && S_ISREG(facts.stx_mode)) {
      files[{name, x.d_ino}] = named_entry(name, facts);
      is_confirmed = false;
    }
  }

  /// Reads the metadata of a link's target. Returns false if there is none.
  bool follow(const std::string& name, struct statx& facts) {
    namespace fs = std::filesystem;
    auto link = path + '/' + name;
    auto target = rules.find(link);
    std::error_code ignored;
    if (target) {
      if (!look_at(target->fd(), facts) || !S_ISREG(facts.stx_mode))
        return false;
      targets[name] = fs::read_symlink(own_path(target->fd()), ignored);
      return true;
    }
    if (target.error() == ec::not_found) // As during a rotation.
      targets[name]
        = fs::weakly_canonical(path / fs::read_symlink(link, ignored), ignored);
    else
      refused[name] = target.error().detail;
    return false;
  }
};

} // namespace

open_file::~open_file() {
  if (fd_ >= 0)
    ::close(fd_);
}

result<open_file> file_rules::find(const std::string& path) const {
  if (allowed.empty())
    return failure{ec::invalid_request,
                   "eventd may not read any files: start it with --file-dir "
                   "and a directory that contains '"
                     + path + "'"};
  open_file made{::open(path.c_str(), O_PATH | O_CLOEXEC)};
  auto problem = made.fd() < 0 ? errno : 0;
  std::error_code ignored;
  // Checks the path of the open file, because links may have changed since.
  auto real = problem == 0
                ? std::filesystem::read_symlink(own_path(made.fd()), ignored)
                : std::filesystem::weakly_canonical(path, ignored);
  auto contains
    = [&](const std::string& folder) { return is_in(real.native(), folder); };
  if (ignored || std::ranges::none_of(allowed, contains))
    return failure{
      ec::invalid_request,
      "'" + path
        + "' is not in a directory that eventd may read: see --file-dir"};
  if (!data_dir.empty() && contains(data_dir))
    return failure{ec::invalid_request,
                   "'" + path + "' belongs to eventd itself"};
  if (problem != 0)
    return system_failure(problem, path);
  return made;
}

result<open_file> open_folder(const file_rules& rules,
                              const std::string& path) {
  auto found = EVENTD_TRY(rules.find(path));
  open_file made{
    ::open(own_path(found.fd()).c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)};
  if (made.fd() < 0)
    return system_failure(errno, path);
  return made;
}

result<actors::folder_listing> list(const file_rules& rules,
                                    const open_file& folder,
                                    const std::string& path,
                                    link_targets* links) {
  std::unique_ptr<DIR, int (*)(DIR*)> names{
    ::fdopendir(::fcntl(folder.fd(), F_DUPFD_CLOEXEC, 0)), &::closedir};
  if (!names)
    return system_failure(errno, path);
  folder_scan scan{rules, names.get(), path};
  for (int i = 0; i < scans_max && !scan.is_confirmed; ++i)
    EVENTD_TRY(scan.run());
  actors::folder_listing made;
  for (auto& [key, file] : scan.files)
    made.files.push_back(std::move(file));
  made.refused = std::move(scan.refused);
  if (!links || scan.targets.empty())
    return made;
  std::error_code ignored;
  auto own = std::filesystem::read_symlink(own_path(folder.fd()), ignored);
  for (const auto& [name, target] : scan.targets)
    if (target.parent_path() != own)
      (*links)[target.parent_path().string()].emplace(
        target.filename().string(), name);
  return made;
}

result<open_file> open_regular(const file_rules& rules,
                               const std::string& path) {
  auto found = EVENTD_TRY(rules.find(path));
  struct statx facts{};
  if (!look_at(found.fd(), facts))
    return failure{ec::io_error, system_words(errno)};
  if (!S_ISREG(facts.stx_mode))
    return failure{ec::invalid_request, "it is not a regular file"};
  open_file made{
    ::open(own_path(found.fd()).c_str(), O_RDONLY | O_CLOEXEC | O_NOCTTY)};
  if (made.fd() < 0)
    return failure{ec::io_error, system_words(errno)};
  return made;
}

result<actors::folder_entry> entry_of(const open_file& file) {
  struct statx facts{};
  if (!look_at(file.fd(), facts))
    return failure{ec::io_error, system_words(errno)};
  auto made = named_entry({}, facts);
  if (facts.stx_nlink == 0)
    made.place = actors::file_place::deleted;
  return made;
}

actors::file_writers writers_of(const open_file& file) {
  // Network file systems refuse a lease for other reasons, too.
  constexpr auto local_types = std::to_array<uint32_t>(
    {EXT4_SUPER_MAGIC, XFS_SUPER_MAGIC, BTRFS_SUPER_MAGIC, F2FS_SUPER_MAGIC,
     TMPFS_MAGIC, OVERLAYFS_SUPER_MAGIC, zfs_magic});
  struct statfs facts{};
  // If a writer comes while we have the lease, the system sends a signal.
  // SIGURG is ignored by default, while the usual SIGIO ends the process.
  if (::fstatfs(file.fd(), &facts) != 0
      || std::ranges::count(local_types, static_cast<uint32_t>(facts.f_type))
           == 0
      || ::fcntl(file.fd(), F_SETSIG, SIGURG) != 0)
    return actors::file_writers::unknown;
  if (::fcntl(file.fd(), F_SETLEASE, F_RDLCK) != 0)
    return errno == EAGAIN ? actors::file_writers::some
                           : actors::file_writers::unknown;
  ::fcntl(file.fd(), F_SETLEASE, F_UNLCK);
  return actors::file_writers::none;
}

} // namespace eventd::runtime
