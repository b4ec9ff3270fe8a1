// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/source/file_access.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <filesystem>
#include <map>
#include <string_view>
#include <system_error>
#include <utility>

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <openssl/evp.h>

namespace eventd::runtime {

namespace {

/// What one step of a digest reads at most.
constexpr uint64_t digest_step_bytes = uint64_t{16} << 20;
constexpr size_t digest_block_bytes = size_t{256} << 10;

/// In a folder that never stops changing, the last of these counts.
constexpr int scans_max = 5;

constexpr unsigned wanted_facts = STATX_BASIC_STATS | STATX_BTIME;

std::string system_words(int code) {
  return std::generic_category().message(code);
}

failure system_failure(int code, const std::string& path) {
  return {code == ENOENT || code == ENOTDIR ? ec::not_found : ec::io_error,
          "'" + path + "' cannot be read: " + system_words(code)};
}

/// The name by which the system knows an open file now, for `open` again.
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

actors::folder_entry entry_of(std::string name, const struct statx& x) {
  actors::folder_entry made{std::move(name), x.stx_ino, x.stx_size,
                            ms_of(x.stx_mtime)};
  if ((x.stx_mask & STATX_BTIME) != 0)
    made.born_ms = ms_of(x.stx_btime);
  return made;
}

/// Facts about a file that is open.
bool look_at(int fd, struct statx& to) {
  return ::statx(fd, "", AT_EMPTY_PATH, wanted_facts, &to) == 0;
}

/// A log that is rotated during a scan may be found under neither name, and
/// would lose its position. So a scan counts once the next finds nothing new.
struct folder_scan {
  const file_rules& rules;
  DIR* names;
  const std::string& path;
  std::map<std::pair<std::string, ino_t>, actors::folder_entry> files = {};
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
      if (files.size() > actors::folder_files_max)
        return failure{ec::overloaded,
                       "'" + path + "' has more than "
                         + std::to_string(actors::folder_files_max)
                         + " files: move those away that are done"};
    }
    if (errno != 0)
      return system_failure(errno, path);
    is_confirmed = is_confirmed && before.empty();
    return {};
  }

  void add(const std::string& name, const dirent& x) {
    struct statx facts {};
    auto is_known = false;
    if (x.d_type == DT_LNK) {
      auto target = rules.find(path + '/' + name);
      is_known = target && look_at(target->fd(), facts);
    } else if (x.d_type == DT_REG || x.d_type == DT_UNKNOWN) {
      is_known = ::statx(::dirfd(names), name.c_str(), AT_SYMLINK_NOFOLLOW,
                         wanted_facts, &facts)
                 == 0;
      is_confirmed = is_confirmed && is_known;
    }
    if (is_known && S_ISREG(facts.stx_mode)) {
      files[{name, x.d_ino}] = entry_of(name, facts);
      is_confirmed = false;
    }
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
  // The path of what is open, whatever its links have become since.
  auto real = problem == 0
                ? std::filesystem::read_symlink(own_path(made.fd()), ignored)
                : std::filesystem::weakly_canonical(path, ignored);
  auto contains
    = [&](const std::string& folder) { return is_in(real.native(), folder); };
  if (ignored || std::ranges::none_of(allowed, contains))
    return failure{ec::invalid_request,
                   "'" + path
                     + "' is in none of the directories that eventd may read: "
                       "see --file-dir"};
  if (!data_dir.empty() && contains(data_dir))
    return failure{ec::invalid_request,
                   "'" + path + "' belongs to eventd itself"};
  if (problem != 0)
    return system_failure(problem, path);
  return made;
}

result<open_file> open_folder(const file_rules& rules,
                              const std::string& path) {
  auto found = rules.find(path);
  if (!found)
    return found.error();
  open_file made{
    ::open(own_path(found->fd()).c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)};
  if (made.fd() < 0)
    return system_failure(errno, path);
  return made;
}

result<actors::folder_listing> list(const file_rules& rules,
                                    const open_file& folder,
                                    const std::string& path) {
  std::unique_ptr<DIR, int (*)(DIR*)> names{
    ::fdopendir(::fcntl(folder.fd(), F_DUPFD_CLOEXEC, 0)), &::closedir};
  if (!names)
    return system_failure(errno, path);
  folder_scan scan{rules, names.get(), path};
  for (int i = 0; i < scans_max && !scan.is_confirmed; ++i)
    if (auto ok = scan.run(); !ok)
      return ok.error();
  actors::folder_listing made;
  for (auto& [key, file] : scan.files)
    made.files.push_back(std::move(file));
  return made;
}

struct file_reader::digest {
  using context_ptr = std::unique_ptr<EVP_MD_CTX, void (*)(EVP_MD_CTX*)>;

  digest() { ::EVP_DigestInit_ex(context.get(), ::EVP_sha256(), nullptr); }

  std::string text() {
    std::array<unsigned char, EVP_MAX_MD_SIZE> bytes{};
    unsigned size = 0;
    ::EVP_DigestFinal_ex(context.get(), bytes.data(), &size);
    constexpr std::string_view digits = "0123456789abcdef";
    std::string out;
    for (size_t i = 0; i < size; ++i) {
      out += digits[bytes.at(i) >> 4U];
      out += digits[bytes.at(i) & 15U];
    }
    return out;
  }

  context_ptr context{::EVP_MD_CTX_new(), &::EVP_MD_CTX_free};
  std::string block = std::string(digest_block_bytes, '\0');
};

file_reader::file_reader(actors::read_file what,
                         std::shared_ptr<const file_rules> rules)
  : what_(std::move(what)), rules_(std::move(rules)) {}

file_reader::~file_reader() = default;

bool file_reader::fail(std::string problem) {
  piece_ = {};
  piece_.problem = std::move(problem);
  return true;
}

bool file_reader::begin() {
  auto found = rules_->find(what_.path);
  if (!found)
    return fail(found.error().detail);
  struct statx facts {};
  if (!look_at(found->fd(), facts))
    return fail(system_words(errno));
  if (!S_ISREG(facts.stx_mode))
    return fail("it is not a regular file");
  file_ = open_file{
    ::open(own_path(found->fd()).c_str(), O_RDONLY | O_CLOEXEC | O_NOCTTY)};
  if (file_.fd() < 0)
    return fail(system_words(errno));
  piece_.inode = facts.stx_ino;
  piece_.size = facts.stx_size;
  piece_.changed_ms = ms_of(facts.stx_mtime);
  return false;
}

bool file_reader::step() {
  if (digest_)
    return digest_on();
  if (begin() || read_piece())
    return true;
  if (!what_.digest)
    return true;
  digest_ = std::make_unique<digest>();
  return digest_on();
}

/// True: it failed.
bool file_reader::read_piece() {
  if (what_.bytes_max == 0 || what_.offset >= piece_.size)
    return false;
  auto& bytes = piece_.bytes;
  bytes.resize(std::min(what_.bytes_max, piece_.size - what_.offset));
  size_t size = 0;
  while (size < bytes.size()) {
    auto n = ::pread(file_.fd(), bytes.data() + size, bytes.size() - size,
                     static_cast<off_t>(what_.offset + size));
    if (n < 0 && errno == EINTR)
      continue;
    if (n < 0)
      return fail(system_words(errno));
    if (n == 0)
      break; // It has become shorter.
    size += static_cast<size_t>(n);
  }
  bytes.resize(size);
  return false;
}

bool file_reader::digest_on() {
  auto& block = digest_->block;
  for (auto end = at_ + digest_step_bytes; at_ < end;) {
    auto n = ::pread(file_.fd(), block.data(), block.size(),
                     static_cast<off_t>(at_));
    if (n < 0 && errno == EINTR)
      continue;
    if (n < 0)
      return fail(system_words(errno));
    if (n == 0) {
      // The source compares the size, and sees that it has changed.
      piece_.size = at_;
      piece_.sha256 = digest_->text();
      return true;
    }
    ::EVP_DigestUpdate(digest_->context.get(), block.data(),
                       static_cast<size_t>(n));
    at_ += static_cast<uint64_t>(n);
  }
  return false;
}

} // namespace eventd::runtime
