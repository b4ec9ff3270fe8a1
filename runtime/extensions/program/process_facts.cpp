// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/program/process_facts.hpp"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <set>
#include <sstream>

#include <link.h>
#include <linux/kcmp.h>
#include <sys/auxv.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "actors/base/text/parsing.hpp"
#include "storage/model/words.hpp"

namespace eventd::runtime {

namespace {

constexpr int proc_hex = 16;

/// More processes of one program are not looked at. It may not have so many.
constexpr size_t family_max = 256;

std::string proc_path(pid_t process, const std::string& name) {
  return "/proc/" + std::to_string(process) + '/' + name;
}

std::ifstream open_proc_file(pid_t process, const std::string& name) {
  return std::ifstream{proc_path(process, name)};
}

template <class F>
void for_each_proc_entry(pid_t process, const std::string& name, F f) {
  std::error_code problem;
  for (std::filesystem::directory_iterator x{proc_path(process, name), problem},
       end;
       !problem && x != end; x.increment(problem))
    f(x->path());
}

std::vector<std::string> proc_columns(const std::string& line) {
  std::istringstream in{line};
  return {std::istream_iterator<std::string>{in}, {}};
}

std::vector<pid_t> with_descendants(const std::vector<pid_t>& roots) {
  std::vector<pid_t> made;
  auto add = [&](pid_t x) {
    if (made.size() < family_max && std::ranges::count(made, x) == 0)
      made.push_back(x);
  };
  std::ranges::for_each(roots, add);
  for (size_t i = 0; i < made.size(); ++i)
    for_each_proc_entry(made[i], "task", [&](const auto& thread) {
      std::ifstream children{thread / "children"};
      for (pid_t x = 0; children >> x;)
        add(x);
    });
  return made;
}

/// Adds up lines such as "RssAnon: 12 kB". Returns none if it finds none.
std::optional<uint64_t>
sum_of_sizes(std::ifstream file, std::initializer_list<std::string_view> keys) {
  std::optional<uint64_t> made;
  for (std::string line; std::getline(file, line);)
    for (auto key : keys)
      if (line.starts_with(key))
        made = made.value_or(0)
               + (std::strtoull(line.c_str() + key.size(), nullptr, 10) << 10);
  return made;
}

uint64_t touched_bytes(pid_t x) {
  return sum_of_sizes(open_proc_file(x, "status"),
                      {"RssAnon:", "RssShmem:", "VmSwap:"})
    .value_or(0);
}

struct proc_listener {
  std::string host; ///< In hexadecimal digits.
  std::string inode;

  bool is_loopback_v4() const { return host.ends_with("0100007F"); }
};

/// Reads the tables of proc_net(5), in which the listeners come first.
std::vector<proc_listener> listeners_at(pid_t process, uint16_t port) {
  constexpr size_t inode_column = 9;
  std::vector<proc_listener> made;
  for (const auto* name : {"net/tcp", "net/tcp6"}) {
    auto table = open_proc_file(process, name);
    std::string line;
    std::getline(table, line);
    while (std::getline(table, line)) {
      auto row = proc_columns(line);
      if (row.size() <= inode_column || row[3] != "0A")
        break;
      auto colon = row[1].find(':');
      if (std::strtol(row[1].c_str() + (colon + 1), nullptr, proc_hex) == port)
        made.push_back({row[1].substr(0, colon), row[inode_column]});
    }
  }
  return made;
}

/// Returns `starttime` of proc_pid_stat(5), "ended" for a zombie, or nothing.
std::string start_of_process(pid_t process) {
  constexpr size_t start_column = 19;
  std::string line;
  std::getline(open_proc_file(process, "stat"), line);
  auto row = proc_columns(line.substr(line.rfind(')') + 1));
  if (row.size() <= start_column)
    return {};
  return row[0] == "Z" ? "ended" : row[start_column];
}

} // namespace

bool uses_more_memory(const std::vector<pid_t>& roots, uint64_t bytes_max,
                      bool each_alone) {
  auto all = with_descendants(roots);
  if (each_alone)
    return std::ranges::any_of(
      all, [&](pid_t x) { return touched_bytes(x) > bytes_max; });
  uint64_t sum = 0;
  for (auto x : all)
    sum += touched_bytes(x);
  if (sum <= bytes_max || all.size() == 1)
    return sum > bytes_max;
  // That has counted shared pages several times. The exact sum costs more.
  sum = 0;
  for (auto x = all.begin(); x != all.end(); ++x) {
    // After vfork(2), a child shows all the memory of its parent as its own.
    auto is_same
      = [&](pid_t y) { return ::syscall(SYS_kcmp, *x, y, KCMP_VM, 0, 0) == 0; };
    if (std::any_of(all.begin(), x, is_same))
      continue;
    auto share = sum_of_sizes(open_proc_file(*x, "smaps_rollup"),
                              {"Pss_Anon:", "Pss_Shmem:", "SwapPss:"});
    sum += share ? *share : touched_bytes(*x);
  }
  return sum > bytes_max;
}

bool owns_port(const std::vector<pid_t>& roots, uint16_t port) {
  std::set<std::string> sockets;
  for (const auto& x : listeners_at(::getpid(), port))
    if (x.is_loopback_v4() || x.host.find_first_not_of('0') == x.host.npos)
      sockets.insert("socket:[" + x.inode + ']');
  if (sockets.empty())
    return false;
  std::error_code ignored;
  for (auto x : with_descendants(roots))
    for_each_proc_entry(x, "fd", [&](const auto& link) {
      sockets.erase(std::filesystem::read_symlink(link, ignored).string());
    });
  return sockets.empty();
}

std::optional<bool> listens_in_container(pid_t process, uint16_t port) {
  if (!open_proc_file(process, "net/tcp"))
    return std::nullopt;
  return std::ranges::any_of(listeners_at(process, port), [](const auto& x) {
    return !x.is_loopback_v4() && x.host != "00000000000000000000000001000000";
  });
}

bool would_die_of_sigterm(pid_t process) {
  auto status = open_proc_file(process, "status");
  std::string threads;
  for (std::string word; status >> word;) {
    if (word == "Threads:")
      status >> threads;
    if ((word == "SigBlk:" || word == "SigIgn:" || word == "SigCgt:")
        && status >> word
        && (std::strtoull(word.c_str(), nullptr, proc_hex)
            & (1ULL << (SIGTERM - 1)))
             != 0)
      return false;
  }
  // A process that waits in sigwait(3) looks the same. That is what an init
  // process with children does, and a server with threads, but no shell.
  std::string name;
  std::getline(open_proc_file(process, "cmdline"), name, '\0');
  auto children
    = open_proc_file(process, "task/" + std::to_string(process) + "/children");
  std::string child;
  return threads == "1"
         && (name.ends_with("sh") || (children && !(children >> child)));
}

std::vector<std::string> own_program_files() {
  std::error_code ignored;
  std::vector<std::string> files{
    "", std::filesystem::read_symlink("/proc/self/exe", ignored)};
  auto add = [](dl_phdr_info* loaded, size_t, void* to) {
    auto& all = *static_cast<std::vector<std::string>*>(to);
    if (loaded->dlpi_addr == ::getauxval(AT_BASE))
      all[0] = loaded->dlpi_name;
    else if (loaded->dlpi_name[0] == '/')
      all.emplace_back(loaded->dlpi_name);
    return 0;
  };
  ::dl_iterate_phdr(add, &files);
  return files;
}

std::string process_namespace() {
  std::error_code ignored;
  return std::filesystem::read_symlink("/proc/self/ns/pid", ignored).string();
}

std::string machine_word() {
  std::string made;
  std::ifstream{"/proc/sys/kernel/random/boot_id"} >> made;
  made += '-' + process_namespace();
  std::erase_if(made, [](char c) { return c == ':' || c == '[' || c == ']'; });
  return made;
}

std::string process_word() {
  return std::to_string(::getpid()) + '.' + start_of_process(::getpid());
}

bool is_orphan(std::string_view name) {
  auto parts = actors::split_at(name, "-");
  if (parts.size() < 4 || parts[0] != "eventd")
    return false;
  auto start = parts[2]; // Earlier releases wrote only the id.
  auto id = parse_number(take_word(start, '.')).value_or(0);
  if (id == 0 || id > INT32_MAX)
    return false;
  auto process = static_cast<pid_t>(id);
  auto found = start_of_process(process);
  if (found.empty()) // /proc may hide the processes of other users.
    return ::kill(process, 0) != 0 && errno == ESRCH;
  return found == "ended" || (!start.empty() && found != start);
}

} // namespace eventd::runtime
