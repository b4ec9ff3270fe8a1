// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Asks the operating system about this process and its disk.

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>

#include <sys/statvfs.h>
#include <unistd.h>

#include "runtime/base/observe/metrics.hpp"

namespace eventd::runtime {

process_figures read_process_figures() {
  process_figures out;
  std::ifstream stat{"/proc/self/stat"};
  std::string line;
  std::getline(stat, line);
  // Fields 14, 15 and 24, counted after the name, which may hold spaces.
  if (auto name_end = line.rfind(')'); name_end != std::string::npos) {
    std::istringstream fields{line.substr(name_end + 1)};
    std::string word;
    auto ticks = static_cast<double>(::sysconf(_SC_CLK_TCK));
    auto page_bytes = static_cast<uint64_t>(::sysconf(_SC_PAGESIZE));
    for (int field = 3; field <= 24 && fields >> word; ++field) {
      if (field == 14 || field == 15)
        out.cpu_seconds += std::strtod(word.c_str(), nullptr) / ticks;
      else if (field == 24)
        out.resident_bytes
          = std::strtoull(word.c_str(), nullptr, 10) * page_bytes;
    }
  }
  std::error_code failed;
  std::filesystem::directory_iterator fds{"/proc/self/fd", failed};
  for (; !failed && fds != std::filesystem::directory_iterator{};
       fds.increment(failed))
    ++out.open_fds;
  return out;
}

std::optional<disk_figures> read_disk_figures(const std::string& path) {
  struct statvfs x{};
  if (::statvfs(path.c_str(), &x) != 0)
    return {};
  return disk_figures{uint64_t{x.f_bavail} * x.f_frsize,
                      uint64_t{x.f_blocks} * x.f_frsize};
}

} // namespace eventd::runtime
