// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/config/source_config.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <sstream>
#include <system_error>
#include <utility>

#include <unistd.h>

#include "actors/kind/workloads/workload_spec.hpp"
#include "runtime/base/config/options.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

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

bool is_executable_file(const std::string& path) {
  std::error_code problem;
  return std::filesystem::is_regular_file(path, problem)
         && ::access(path.c_str(), X_OK) == 0;
}

/// @param known the two names for which it looks in `$PATH`
result<void> find_runtime(const char* flag, std::string& name,
                          const std::array<std::string, 2>& known) {
  if (name.empty() || (name.starts_with('/') && is_executable_file(name)))
    return {};
  if (name.starts_with('/'))
    return bad_path(flag, name, "is not an executable file");
  if (name != known[0] && name != known[1])
    return bad_path(flag, name,
                    "must be " + known[0] + ", " + known[1]
                      + " or an absolute path");
  const auto* path = std::getenv("PATH");
  std::istringstream dirs{path ? path : "/usr/local/bin:/usr/bin"};
  for (std::string dir; std::getline(dirs, dir, ':');)
    if (dir.append("/").append(name).starts_with('/')
        && is_executable_file(dir)) {
      name = dir;
      return {};
    }
  return bad_path(flag, name, "is not in $PATH: install it, or give its path");
}

result<void> check_image_prefixes(source_config& x) {
  constexpr const char* flag = "allow-image";
  for (auto& prefix : x.allowed_images) {
    prefix.erase(0, prefix.find_first_not_of(' '));
    auto stem = prefix.substr(0, prefix.find_last_not_of("/*") + 1);
    if (prefix != "*" && !actors::is_allowed_image({prefix}, stem)
        && !actors::is_allowed_image({prefix}, stem + "/name"))
      return bad_path(flag, prefix,
                      "must be the beginning of an image's name, such as "
                      "ghcr.io/acme/");
  }
  if (x.allowed_images.size() > source_dirs_max)
    return bad_option(flag, "more than " + std::to_string(source_dirs_max)
                              + " of them");
  if (!x.allowed_images.empty() && x.container_runtime.empty())
    return bad_option(flag, "needs --container-runtime");
  return {};
}

result<void> check_service_domain(std::string& domain) {
  // A Service's name and its namespace come first, each with up to 63 letters.
  constexpr size_t domain_bytes_max = 125;
  domain = ascii::lower(domain);
  if (domain.size() > domain_bytes_max || !is_subdomain(domain))
    return bad_path("domain", domain,
                    "must be a DNS name of at most 125 characters, such as "
                    "example.com");
  return {};
}

} // namespace

actors::workload_policy policy_of(const source_config& x) {
  actors::workload_policy made;
  made.program_dirs = x.program_dirs;
  for (const auto& dir : x.given_program_dirs) {
    auto plain = std::filesystem::path{dir + '/'}.lexically_normal().string();
    if (plain.size() > 1)
      plain.pop_back();
    if (std::ranges::count(made.program_dirs, plain) == 0)
      made.program_dirs.push_back(std::move(plain));
  }
  made.runs_images = !x.container_runtime.empty();
  made.images = x.allowed_images;
  made.domain = x.domain;
  made.runs_transforms = !x.transform_runtime.empty();
  return made;
}

void add_source_options(CLI::App& app, source_config& x) {
  add_list_setting(app, "--program-dir", x.program_dirs,
                   "Allow sources and workloads to run the programs in this "
                   "directory; may be repeated or comma-separated");
  add_list_setting(app, "--file-dir", x.file_dirs,
                   "Allow sources to read the files in this directory; may be "
                   "repeated or comma-separated");
  add_setting(app, "--kubeconfig", x.kubeconfig,
              "Kubeconfig that sources use to reach the Kubernetes API");
  add_setting(
    app, "--container-runtime", x.container_runtime,
    "Container runtime for workloads: podman, docker, or a path to either");
  add_list_setting(app, "--allow-image", x.allowed_images,
                   "Allow workloads to run images whose names have this "
                   "prefix; may be repeated or comma-separated");
  add_setting(
    app, "--transform-runtime", x.transform_runtime,
    "Path of the Node.js binary that evaluates EventTransform expressions");
  add_setting(app, "--domain", x.domain,
              "Domain of Services: each is served at NAME.NAMESPACE.DOMAIN");
  add_setting(app, "--sink-listen", x.sink_listen,
              "ADDRESS:PORT at which containers reach their sinks");
}

result<void> check_source_config(source_config& x) {
  x.given_program_dirs = x.program_dirs;
  for (auto& dir : x.given_program_dirs)
    dir.erase(0, dir.find_first_not_of(' '));
  EVENTD_TRY(find_runtime("container-runtime", x.container_runtime,
                          {"podman", "docker"}));
  EVENTD_TRY(
    find_runtime("transform-runtime", x.transform_runtime, {"node", "nodejs"}));
  EVENTD_TRY(check_image_prefixes(x));
  EVENTD_TRY(check_service_domain(x.domain));
  EVENTD_TRY(resolve_dirs("program-dir", x.program_dirs));
  EVENTD_TRY(resolve_dirs("file-dir", x.file_dirs));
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
