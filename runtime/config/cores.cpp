// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/config/cores.hpp"

#include <sched.h>

#include <algorithm>
#include <fstream>
#include <sstream>
#include <string>
#include <thread>

namespace eventd::runtime {

namespace {

/// One thread writes the log for all I/O threads. We estimate that eight of
/// them bring as many single events as it can store. More would only split the
/// requests that arrive together into smaller writes.
constexpr size_t default_io_threads_max = 8;

/// The limit of one cgroup. "max" and -1 say that there is none.
std::optional<size_t> quota_in_cores(const std::filesystem::path& group) {
  int64_t quota_us = 0;
  int64_t period_us = 0;
  if (std::ifstream both{group / "cpu.max"}; both) {
    both >> quota_us >> period_us;
  } else {
    std::ifstream{group / "cpu.cfs_quota_us"} >> quota_us;
    std::ifstream{group / "cpu.cfs_period_us"} >> period_us;
  }
  if (quota_us <= 0 || period_us <= 0)
    return std::nullopt;
  return static_cast<size_t>((quota_us - 1) / period_us + 1);
}

size_t cores_of_affinity() {
  cpu_set_t allowed;
  // Fails on a machine with more cores than the set can hold.
  if (sched_getaffinity(0, sizeof allowed, &allowed) != 0)
    return std::thread::hardware_concurrency();
  return static_cast<size_t>(CPU_COUNT(&allowed));
}

} // namespace

size_t usable_cores() {
  std::ostringstream membership;
  membership << std::ifstream{"/proc/self/cgroup"}.rdbuf();
  auto cores = cores_of_affinity();
  auto quota = cgroup_cores(membership.str(), "/sys/fs/cgroup");
  return std::max<size_t>(std::min(cores, quota.value_or(cores)), 1);
}

std::optional<size_t> cgroup_cores(std::string_view membership,
                                   const std::filesystem::path& mount) {
  std::optional<size_t> least;
  std::istringstream lines{std::string{membership}};
  // "0::/a/b" in version 2, and "3:cpu,cpuacct:/a/b" in version 1.
  for (std::string id, controllers, path;
       std::getline(lines, id, ':') && std::getline(lines, controllers, ':')
       && std::getline(lines, path);) {
    if (!controllers.empty()
        && ("," + controllers + ",").find(",cpu,") == std::string::npos)
      continue;
    auto root = controllers.empty() ? mount : mount / "cpu";
    // In a container the path may not exist, and the root is its own cgroup.
    for (auto group = std::filesystem::path{path}.relative_path();;
         group = group.parent_path()) {
      if (auto cores = quota_in_cores(root / group))
        least = std::min(*cores, least.value_or(*cores));
      if (group.empty())
        break;
    }
  }
  return least;
}

uint32_t io_threads_for(size_t cores) {
  // The other half is for the actors, the log writer and compactions.
  return static_cast<uint32_t>(
    std::clamp<size_t>(cores / 2, 1, default_io_threads_max));
}

} // namespace eventd::runtime
