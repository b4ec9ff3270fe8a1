// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/config/private_files.hpp"

#include <filesystem>

#include <sys/stat.h>

#include "storage/rocks/own_files.hpp"

namespace eventd::runtime {

result<void> make_files_private(const std::string& data_dir) {
  namespace fs = std::filesystem;
  std::error_code problem;
  auto folder = fs::status(data_dir, problem);
  auto is_shared
    = fs::is_directory(folder)
      && (folder.permissions() & fs::perms::set_gid) != fs::perms::none;
  auto unwanted = is_shared ? fs::perms::others_all
                            : fs::perms::others_all | fs::perms::group_all;
  inherited_umask = ::umask(static_cast<mode_t>(unwanted));
  // The directory may hold other people's files, so its own mode stays. If it
  // cannot be listed, opening the database reports that.
  auto files = storage::list_directory(data_dir);
  if (!files)
    return {};
  files->own.insert({"access", "audit", "damaged-1", "index"});
  for (const auto& name : files->own) {
    auto path = fs::path{data_dir} / name;
    auto rights = fs::status(path, problem).permissions();
    if (problem || (rights & unwanted) == fs::perms::none)
      continue;
    // A volume's files may belong to another member of the group.
    fs::permissions(path, unwanted, fs::perm_options::remove, problem);
    if (problem && !is_shared)
      return failure{ec::io_error, path.string()
                                     + " is open to other users, and eventd "
                                       "cannot change that: "
                                     + problem.message()};
  }
  return {};
}

bool was_secured(const std::string& data_dir) {
  std::error_code ignored;
  // People may delete the administrator's token once they have a copy.
  return std::filesystem::exists(data_dir + "/access/admin.token", ignored)
         || std::filesystem::exists(data_dir + "/access/token.key", ignored);
}

} // namespace eventd::runtime
