// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/config/systemd.hpp"

#include <cerrno>
#include <cstddef>
#include <cstdlib>
#include <fstream>
#include <initializer_list>
#include <system_error>

#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

namespace eventd::runtime {

namespace {

bool is_tmp_private() {
  std::ifstream mounts{"/proc/self/mountinfo"};
  for (std::string line; std::getline(mounts, line);)
    if (line.find("/systemd-private-") != line.npos
        && line.find("/tmp /tmp ") != line.npos)
      return true;
  return false;
}

bool can_map_code() {
  auto* page = ::mmap(nullptr, 1, PROT_WRITE | PROT_EXEC,
                      MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  return page != MAP_FAILED && ::munmap(page, 1) == 0;
}

/// Whether the text names one of these directories, or a path below it.
bool names_directory(std::string_view text,
                     std::initializer_list<std::string_view> directories) {
  constexpr std::string_view before = " '\"[";
  constexpr std::string_view after = "/ '\":";
  auto padded = ' ' + std::string{text} + ' ';
  for (auto x : directories)
    for (auto i = padded.find(x); i != padded.npos; i = padded.find(x, i + 1))
      if (before.find(padded[i - 1]) != before.npos
          && after.find(padded[i + x.size()]) != after.npos)
        return true;
  return false;
}

std::string unit_advice(const std::string& what, const std::string& setting) {
  return "; the sandbox of the systemd service " + what + ": set " + setting
         + " with 'systemctl edit eventd'";
}

} // namespace

result<void> notify_systemd(std::string_view state) {
  const auto* variable = std::getenv("NOTIFY_SOCKET");
  std::string name = variable ? variable : "";
  if (name.empty())
    return {};
  auto refuse = [&](int why) {
    return failure{ec::io_error, "cannot notify systemd at " + name + ": "
                                   + std::generic_category().message(why)};
  };
  sockaddr_un to{};
  to.sun_family = AF_UNIX;
  if (name.size() >= sizeof to.sun_path)
    return refuse(ENAMETOOLONG);
  name.copy(to.sun_path, name.size());
  if (name.front() == '@') // In the abstract namespace.
    to.sun_path[0] = '\0';
  auto to_bytes = offsetof(sockaddr_un, sun_path) + name.size();
  auto out = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (out < 0)
    return refuse(errno);
  auto sent = ::sendto(out, state.data(), state.size(), MSG_NOSIGNAL,
                       reinterpret_cast<const sockaddr*>(&to),
                       static_cast<socklen_t>(to_bytes));
  auto why = errno;
  ::close(out);
  return sent < 0 ? refuse(why) : result<void>{};
}

const sandbox& sandbox::of_this_process() {
  static const auto found
    = std::getenv("INVOCATION_ID") || std::getenv("NOTIFY_SOCKET")
        ? sandbox{true, ::access("/home", R_OK) != 0 && errno == EACCES,
                  is_tmp_private(), !can_map_code()}
        : sandbox{};
  return found;
}

std::string sandbox::advice_for_error(std::string_view error) const {
  auto says = [&](std::string_view x) { return error.find(x) != error.npos; };
  if (is_service && says("Read-only file system"))
    return unit_advice("can write only to its own directories",
                       "ReadWritePaths=DIRECTORY");
  if (is_service && says("listen") && says("Permission denied"))
    return unit_advice("forbids ports below 1024",
                       "AmbientCapabilities=CAP_NET_BIND_SERVICE and "
                       "CapabilityBoundingSet=CAP_NET_BIND_SERVICE");
  auto is_out_of_reach
    = says("No such file") || says("Permission denied") || says("be read");
  return is_out_of_reach ? advice_for_path(error) : "";
}

std::string sandbox::advice_for_path(std::string_view text) const {
  if (hides_home && names_directory(text, {"/home", "/root", "/run/user"}))
    return unit_advice("hides home directories", "ProtectHome=no");
  if (has_private_tmp && names_directory(text, {"/tmp", "/var/tmp"}))
    return unit_advice("has its own /tmp, which is emptied when it stops",
                       "PrivateTmp=no");
  return {};
}

std::string sandbox::advice_for_program() const {
  if (!forbids_jit)
    return {};
  return unit_advice("stops programs that compile code while they run, such as "
                     "Node and Java. If this is one",
                     "MemoryDenyWriteExecute=no");
}

} // namespace eventd::runtime
