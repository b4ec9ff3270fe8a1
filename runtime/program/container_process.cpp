// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/program/container_process.hpp"

#include <csignal>
#include <cstdlib>
#include <fstream>
#include <sstream>
#include <string>

namespace eventd::runtime {

namespace {

constexpr int proc_hex = 16;

std::ifstream open_proc_file(pid_t process, const std::string& name) {
  return std::ifstream{"/proc/" + std::to_string(process) + '/' + name};
}

/// Reads a table of proc_net(5), in which the listeners come first.
bool has_listener(std::ifstream& table, uint16_t port) {
  std::string line;
  std::getline(table, line);
  while (std::getline(table, line)) {
    std::string number;
    std::string local;
    std::string remote;
    std::string state;
    std::istringstream{line} >> number >> local >> remote >> state;
    auto colon = local.find(':');
    if (state != "0A" || colon == local.npos)
      return false;
    auto host = local.substr(0, colon);
    auto is_loopback = host.ends_with("0100007F")
                       || host == "00000000000000000000000001000000";
    if (!is_loopback
        && std::strtol(local.c_str() + colon + 1, nullptr, proc_hex) == port)
      return true;
  }
  return false;
}

} // namespace

std::optional<bool> listens_in_container(pid_t process, uint16_t port) {
  auto v4 = open_proc_file(process, "net/tcp");
  if (!v4)
    return std::nullopt;
  auto v6 = open_proc_file(process, "net/tcp6");
  return has_listener(v4, port) || has_listener(v6, port);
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

} // namespace eventd::runtime
