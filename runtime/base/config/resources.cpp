// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/config/resources.hpp"

#include <sched.h>
#include <sys/resource.h>
#include <unistd.h>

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

std::optional<size_t> memory_of_cgroup(const std::filesystem::path& group) {
  std::optional<size_t> least;
  for (const auto* name :
       {"memory.max", "memory.high", "memory.limit_in_bytes"})
    if (size_t bytes = 0; std::ifstream{group / name} >> bytes)
      least = std::min(bytes, least.value_or(bytes));
  return least;
}

std::string own_cgroups() {
  std::ostringstream membership;
  membership << std::ifstream{"/proc/self/cgroup"}.rdbuf();
  return membership.str();
}

std::optional<size_t> tightest_limit(std::string_view membership,
                                     const std::filesystem::path& mount,
                                     const std::string& controller,
                                     const auto& limit_of) {
  std::optional<size_t> least;
  std::istringstream lines{std::string{membership}};
  // "0::/a/b" in version 2, and "3:cpu,cpuacct:/a/b" in version 1.
  for (std::string id, controllers, path;
       std::getline(lines, id, ':') && std::getline(lines, controllers, ':')
       && std::getline(lines, path);) {
    if (!controllers.empty()
        && ("," + controllers + ",").find("," + controller + ",")
             == std::string::npos)
      continue;
    auto root = controllers.empty() ? mount : mount / controller;
    // In a container the path may not exist, and the root is its own cgroup.
    for (auto group = std::filesystem::path{path}.relative_path();;
         group = group.parent_path()) {
      if (auto limit = limit_of(root / group))
        least = std::min(*limit, least.value_or(*limit));
      if (group.empty())
        break;
    }
  }
  return least;
}

} // namespace

size_t usable_cores() {
  auto cores = cores_of_affinity();
  auto quota = cgroup_cores(own_cgroups(), "/sys/fs/cgroup");
  return std::max<size_t>(std::min(cores, quota.value_or(cores)), 1);
}

std::optional<size_t> cgroup_cores(std::string_view membership,
                                   const std::filesystem::path& mount) {
  return tightest_limit(membership, mount, "cpu", quota_in_cores);
}

uint64_t usable_memory() {
  uint64_t bytes
    = cgroup_memory(own_cgroups(), "/sys/fs/cgroup").value_or(SIZE_MAX);
  if (auto pages = sysconf(_SC_PHYS_PAGES); pages > 0)
    bytes = std::min<uint64_t>(bytes, pages / 4 * 3 * sysconf(_SC_PAGESIZE));
  // This limit also counts stacks, and pages that the heap has given back.
  if (rlimit data{}; getrlimit(RLIMIT_DATA, &data) == 0)
    bytes = std::min<uint64_t>(bytes, data.rlim_cur / 2);
  return bytes;
}

std::optional<size_t> cgroup_memory(std::string_view membership,
                                    const std::filesystem::path& mount) {
  return tightest_limit(membership, mount, "memory", memory_of_cgroup);
}

uint32_t io_threads_for(size_t cores) {
  // The other half is for the actors, the log writer and compactions.
  return static_cast<uint32_t>(
    std::clamp<size_t>(cores / 2, 1, default_io_threads_max));
}

disk_threads disk_threads_for(size_t cores, uint64_t memory_bytes) {
  constexpr uint64_t bytes_per_core = uint64_t{128} << 20;
  auto usable
    = static_cast<uint32_t>(std::min(cores, memory_bytes / bytes_per_core));
  return {std::clamp(usable / 2, 2U, 16U), std::clamp(usable / 4, 1U, 4U)};
}

} // namespace eventd::runtime
