// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/config/directories.hpp"

#include <cerrno>
#include <fstream>
#include <sstream>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

namespace eventd::runtime {

namespace fs = std::filesystem;

std::error_code sync_directory(const fs::path& path) {
  auto directory = ::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  auto why = directory >= 0 && ::fsync(directory) == 0 ? 0 : errno;
  if (directory >= 0)
    ::close(directory);
  // Syncs everything if we may not open the directory, or if its file system
  // cannot sync directories.
  if (why == EACCES || why == EINVAL) {
    ::sync();
    return {};
  }
  return {why, std::generic_category()};
}

std::error_code make_directories(const fs::path& path, fs::perms rights) {
  std::error_code problem;
  auto whole = fs::absolute(path, problem);
  if (problem || fs::is_directory(whole, problem))
    return problem;
  if (!whole.has_filename())
    whole = whole.parent_path();
  auto parent = whole.parent_path();
  if (parent == whole)
    return problem;
  if (auto failed = make_directories(parent))
    return failed;
  if (::mkdir(whole.c_str(), static_cast<mode_t>(rights)) != 0)
    if (auto why = errno; !fs::is_directory(whole, problem))
      return {why == EEXIST ? ENOTDIR : why, std::generic_category()};
  return sync_directory(parent);
}

std::error_code read_whole_file(const fs::path& path, std::string& bytes) {
  std::ifstream in{path, std::ios::binary};
  in.peek(); // A directory can be opened, but not read.
  if (in.fail())
    return {errno, std::generic_category()};
  std::ostringstream all;
  all << in.rdbuf();
  bytes = all.str();
  return {};
}

} // namespace eventd::runtime
