// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/program/instance_files.hpp"

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <system_error>

#include <spdlog/spdlog.h>

#include "runtime/extensions/program/program_text.hpp"

namespace eventd::runtime {

result<void> check_file_path(const std::string& path) {
  auto has = [closed = path + '/'](const char* x) {
    return closed.find(x) != closed.npos;
  };
  auto is_control = [](unsigned char c) { return c < ' '; };
  if (!path.starts_with('/') || has("//") || has("/./") || has("/../")
      || std::ranges::any_of(path, is_control))
    return failure{ec::invalid_request,
                   "the path of the file '" + plain_text(path)
                     + "' must be absolute, without '.', '..', '//' and "
                       "control characters"};
  return {};
}

namespace {

result<void> write_files_below(const std::string& directory,
                               const std::vector<actors::program_file>& files) {
  namespace fs = std::filesystem;
  std::error_code problem;
  auto failed = [&](const std::string& path) {
    return failure{ec::io_error,
                   "cannot write " + path + ": " + problem.message()};
  };
  fs::create_directories(directory, problem);
  if (!problem)
    fs::permissions(directory, fs::perms::owner_all, problem);
  if (problem)
    return failed(directory);
  for (const auto& x : files) {
    fs::path path = directory + x.path;
    fs::create_directories(path.parent_path(), problem);
    // Whatever the umask is, the user of a container must get through.
    for (auto dir = path.parent_path();
         !problem && dir.native().size() > directory.size();
         dir = dir.parent_path())
      fs::permissions(dir, fs::perms{0755}, problem);
    if (!problem && path.has_filename()
        && !(std::ofstream{path, std::ios::binary} << x.content << std::flush))
      problem.assign(errno, std::generic_category());
    if (!problem && path.has_filename())
      fs::permissions(path, fs::perms{x.mode} & fs::perms::all, problem);
    if (problem)
      return failed(path);
  }
  return {};
}

} // namespace

task<result<void>>
write_private_files(slow_work& work, std::string directory,
                    std::vector<actors::program_file> files) {
  auto place = std::filesystem::path{directory}.parent_path().string();
  auto write = [directory, files = std::move(files)] {
    return write_files_below(directory, files);
  };
  co_return co_await work.run(place, std::move(write));
}

void remove_private_files(const std::string& directory) {
  std::error_code problem;
  std::filesystem::remove_all(directory, problem);
  if (problem)
    spdlog::warn("cannot remove {}: {}", directory, problem.message());
}

} // namespace eventd::runtime
