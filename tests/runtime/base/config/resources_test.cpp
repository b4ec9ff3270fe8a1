// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/config/resources.hpp"

#include <fstream>

#include <catch2/catch_test_macros.hpp>

#include "tests/fixtures/temp_dir.hpp"

using namespace eventd;
using namespace eventd::runtime;

TEST_CASE("the tightest cgroup above a process limits its cores and memory",
          "[runtime][config]") {
  tests::temp_dir folder;
  std::filesystem::path mount{folder.path()};
  auto write = [&](const char* name, const char* text) {
    std::filesystem::create_directories((mount / name).parent_path());
    std::ofstream{mount / name} << text << '\n';
  };
  write("free/cpu.max", "max 100000");
  write("pod/cpu.max", "250000 100000");
  write("pod/wide/cpu.max", "800000 100000");
  write("pod/narrow/cpu.max", "10000 100000");
  write("cpu/cpu.cfs_quota_us", "-1");
  write("cpu/cpu.cfs_period_us", "100000");
  write("cpu/old/cpu.cfs_quota_us", "200000");
  write("cpu/old/cpu.cfs_period_us", "50000");
  auto cores
    = [&](const char* text) { return cgroup_cores(text, mount).value_or(0); };
  CHECK(cores("") == 0);
  CHECK(cores("0::/free\n") == 0);
  CHECK(cores("0::/pod/wide\n") == 3);
  CHECK(cores("0::/pod/narrow\n") == 1);
  CHECK(cores("4:cpuset:/old\n3:cpu,cpuacct:/\n") == 0);
  CHECK(cores("4:memory:/\n3:cpu,cpuacct:/old\n0::/\n") == 4);
  write("cpu.max", "200000 100000"); // As a container sees its own cgroup.
  CHECK(cores("0::/not/mounted\n") == 2);

  write("pod/memory.max", "1000");
  write("pod/wide/memory.max", "max");
  write("memory/old/memory.limit_in_bytes", "2000");
  CHECK_FALSE(cgroup_memory("0::/free\n", mount));
  CHECK(cgroup_memory("0::/pod/wide\n", mount) == 1000U);
  CHECK(cgroup_memory("4:memory:/old\n0::/\n", mount) == 2000U);
  write("pod/memory.high", "900");
  CHECK(cgroup_memory("0::/pod/wide\n", mount) == 900U);
}

TEST_CASE("half of the cores serve clients, at least 1 and at most 8",
          "[runtime][config]") {
  CHECK(usable_cores() >= 1);
  CHECK(io_threads_for(1) == 1);
  CHECK(io_threads_for(3) == 1);
  CHECK(io_threads_for(4) == 2);
  CHECK(io_threads_for(128) == 8);
}
