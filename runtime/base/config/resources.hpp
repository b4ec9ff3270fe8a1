// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string_view>

namespace eventd::runtime {

/// Returns how many cores this process can keep busy: those that it may run
/// on, or fewer if a cgroup limits its processor time. At least 1.
/// Blocking: reads a few small files in /proc and /sys.
size_t usable_cores();

/// Returns the tightest limit on processor time of a process's cgroup and of
/// those above it, in cores and rounded up; none if there is no limit.
/// `membership` is the text of /proc/PID/cgroup, and `mount` is the folder
/// where the cgroups are. Knows both versions of cgroups.
std::optional<size_t> cgroup_cores(std::string_view membership,
                                   const std::filesystem::path& mount);

/// Returns the default of --memory-bytes-max: 3/4 of the machine's memory, or
/// less if a cgroup or `ulimit -d` says so. Blocking: as `usable_cores`.
uint64_t usable_memory();

/// As `cgroup_cores`, for the bytes of memory.
std::optional<size_t> cgroup_memory(std::string_view membership,
                                    const std::filesystem::path& mount);

/// Returns the default of --io-threads. Pure.
uint32_t io_threads_for(size_t cores);

/// The threads that block on the disk.
struct disk_threads {
  uint32_t readers = 2;
  uint32_t flushes = 1; ///< They write memtables to table files.
};

/// Each thread needs buffers, so little memory limits them too. Pure.
disk_threads disk_threads_for(size_t cores, uint64_t memory_bytes);

} // namespace eventd::runtime
