// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/config/source_config.hpp"

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <system_error>
#include <utility>

#include <unistd.h>

#include "runtime/config/options.hpp"

namespace eventd::runtime {

namespace {

constexpr const char* kubeconfig_flag = "kubeconfig";

failure bad_path(const std::string& flag, const std::string& path,
                 const std::string& why) {
  return bad_option(flag, "'" + path + "' " + why);
}

result<void> resolve_dirs(const char* flag, std::vector<std::string>& dirs) {
  std::vector<std::string> made;
  for (auto& dir : dirs) {
    dir.erase(0, dir.find_first_not_of(' ')); // A space may follow a comma.
    if (!dir.starts_with('/'))
      return bad_path(flag, dir, "must be an absolute path");
    std::error_code problem;
    auto real = std::filesystem::canonical(dir, problem);
    if (problem)
      return bad_path(flag, dir, "cannot be used: " + problem.message());
    if (!std::filesystem::is_directory(real, problem))
      return bad_path(flag, dir, "is not a directory");
    if (std::ranges::count(made, real.string()) == 0)
      made.push_back(real.string());
  }
  if (made.size() > source_dirs_max)
    return bad_option(flag, "more than " + std::to_string(source_dirs_max)
                              + " of them");
  dirs = std::move(made);
  return {};
}

} // namespace

void add_source_options(CLI::App& app, source_config& x) {
  add_list_setting(app, "--program-dir", x.program_dirs,
                   "Sources may run the programs in this directory; may be "
                   "repeated, or be a list with commas");
  add_list_setting(app, "--file-dir", x.file_dirs,
                   "Sources may read the files in this directory; may be "
                   "repeated, or be a list with commas");
  add_setting(app, "--kubeconfig", x.kubeconfig,
              "File that says how sources reach the Kubernetes API");
}

result<void> check_source_config(source_config& x) {
  if (auto done = resolve_dirs("program-dir", x.program_dirs); !done)
    return done;
  if (auto done = resolve_dirs("file-dir", x.file_dirs); !done)
    return done;
  if (x.kubeconfig.empty())
    return {};
  std::error_code problem;
  if (std::filesystem::is_directory(x.kubeconfig, problem))
    return bad_path(kubeconfig_flag, x.kubeconfig, "is a directory");
  if (::access(x.kubeconfig.c_str(), R_OK) != 0) {
    problem.assign(errno, std::generic_category());
    return bad_path(kubeconfig_flag, x.kubeconfig,
                    "cannot be read: " + problem.message());
  }
  return {};
}

} // namespace eventd::runtime
