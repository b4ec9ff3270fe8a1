// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/podnet/setup.hpp"

#include <array>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iterator>

#include <fcntl.h>
#include <linux/nsfs.h>
#include <netinet/in.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "runtime/extensions/podnet/names.hpp"
#include "runtime/extensions/podnet/redirects.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

namespace pod_setup {

/// IANA has assigned none of these, so they are free in the container.
constexpr uint16_t listener_port = 4;
constexpr std::array<uint16_t, name_servers_max> query_ports{4, 6, 8};

constexpr uint16_t dns_port = 53;

/// A datagram with an error, or with sockets.
struct report {
  std::array<char, 512> problem{};
  alignas(cmsghdr) std::array<
    char, CMSG_SPACE(sizeof(int) * (1 + 2 * name_servers_max))> control{};
  iovec body{problem.data(), problem.size() - 1};
  msghdr header{nullptr, 0, &body, 1, control.data(), control.size(), 0};
};

sockaddr_un inbox_in(const std::string& directory) {
  sockaddr_un address{AF_UNIX, {}};
  (directory + "/inbox").copy(address.sun_path, sizeof address.sun_path - 1);
  return address;
}

/// Opens a socket, and calls `bind` or `connect`.
template <class Address>
result<open_file> socket_at(int type, decltype(::connect)* attach,
                            const Address& address) {
  const auto* any = reinterpret_cast<const sockaddr*>(&address);
  auto family = std::is_same_v<Address, sockaddr_un> ? AF_UNIX : AF_INET;
  open_file socket{::socket(family, type | SOCK_CLOEXEC, 0)};
  if (socket.fd() < 0 || attach(socket.fd(), any, sizeof address) != 0)
    return failed_call("open a socket");
  return socket;
}

sockaddr_in endpoint(uint32_t address, uint16_t port) {
  return {AF_INET, htons(port), {htonl(address)}, {}};
}

result<void> enter_network_of(const std::string& process) {
  auto path = "/proc/" + process + "/ns/net";
  open_file network{::open(path.c_str(), O_RDONLY)};
  if (network.fd() < 0)
    return failed_call("open " + path);
  if (std::error_code ignored;
      std::filesystem::equivalent(path, "/proc/self/ns/net", ignored))
    return failure{ec::io_error, "it has no network of its own"};
  // This fails, and is not needed, if the runtime is root.
  open_file owner{::ioctl(network.fd(), NS_GET_USERNS)};
  ::setns(owner.fd(), CLONE_NEWUSER);
  if (::setns(network.fd(), CLONE_NEWNET) != 0)
    return failed_call("enter its network");
  return {};
}

result<std::vector<open_file>>
open_sockets(const std::vector<uint32_t>& name_servers) {
  auto listener
    = socket_at(SOCK_STREAM, ::bind, endpoint(INADDR_LOOPBACK, listener_port));
  if (!listener || ::listen(listener->fd(), SOMAXCONN) != 0)
    return failed_call("listen in its network");
  std::vector<open_file> sockets;
  sockets.push_back(std::move(*listener));
  std::vector<redirect_rule> rules{{IPPROTO_TCP,
                                    address_bytes(first_neighbour).substr(0, 2),
                                    0, 0, listener_port}};
  for (auto server : name_servers) {
    auto port = query_ports.at(rules.size() - 1);
    auto front = socket_at(SOCK_DGRAM, ::bind, endpoint(INADDR_LOOPBACK, port));
    auto back = socket_at(SOCK_DGRAM, ::connect, endpoint(server, dns_port));
    if (!front || !back)
      return failed_call("connect to its name server");
    sockaddr_in own{};
    socklen_t size = sizeof own;
    ::getsockname(back->fd(), reinterpret_cast<sockaddr*>(&own), &size);
    rules.push_back({IPPROTO_UDP, address_bytes(server), dns_port,
                     ntohs(own.sin_port), port});
    sockets.push_back(std::move(*front));
    sockets.push_back(std::move(*back));
  }
  EVENTD_TRY(add_redirects(rules));
  return sockets;
}

result<std::vector<open_file>> prepare(std::span<char* const> arguments) {
  if (arguments.size() > 2)
    EVENTD_TRY(enter_network_of(arguments[2]));
  std::string path = arguments[1];
  std::ifstream file{path};
  if (!file)
    return failed_call("read its resolv.conf");
  std::string before{std::istreambuf_iterator<char>{file}, {}};
  auto settings = with_cluster_domains(before, arguments[0]);
  // The file is mounted already, so a new one cannot replace it.
  if (!(std::ofstream{path} << settings.text << std::flush))
    return failed_call("write " + path);
  return open_sockets(settings.servers);
}

bool send(const open_file& to, const result<std::vector<open_file>>& sockets) {
  report out;
  out.header.msg_controllen = 0;
  if (sockets) {
    std::vector<int> numbers;
    for (const auto& x : *sockets)
      numbers.push_back(x.fd());
    auto bytes = numbers.size() * sizeof(int);
    out.header.msg_controllen = CMSG_SPACE(bytes);
    auto* part = reinterpret_cast<cmsghdr*>(out.control.data());
    *part = {CMSG_LEN(bytes), SOL_SOCKET, SCM_RIGHTS};
    std::memcpy(CMSG_DATA(part), numbers.data(), bytes);
  } else {
    sockets.error().detail.copy(out.problem.data(), out.body.iov_len);
  }
  return ::sendmsg(to.fd(), &out.header, 0) > 0;
}

} // namespace pod_setup

} // namespace

int set_up_pod_network(std::span<char* const> arguments) {
  using namespace pod_setup;
  auto node = socket_at(SOCK_DGRAM, ::connect, inbox_in("."));
  if (!node || arguments.size() < 2 || !send(*node, prepare(arguments))) {
    std::perror("--pod-network cannot answer the node that has started it");
    return 1;
  }
  if (arguments.size() == 2)
    ::pause();
  return 0;
}

result<void> setup_inbox::open(const std::string& directory) {
  // The path of a socket may have only 107 bytes.
  open_file folder{::open(directory.c_str(), O_PATH | O_CLOEXEC)};
  auto address
    = pod_setup::inbox_in("/proc/self/fd/" + std::to_string(folder.fd()));
  auto bound = pod_setup::socket_at(SOCK_DGRAM, ::bind, address);
  // In a container, the sender is another user. A directory above is private.
  if (!bound || ::chmod(address.sun_path, 0666) != 0)
    return failed_call("make a socket in " + directory);
  socket_ = std::move(*bound);
  return {};
}

result<std::vector<open_file>> setup_inbox::take() {
  pod_setup::report in;
  if (::recvmsg(socket_.fd(), &in.header, MSG_DONTWAIT | MSG_CMSG_CLOEXEC) < 0)
    return failure{ec::not_ready, "its network was not set up in time"};
  if (in.problem[0] != 0)
    return failure{ec::io_error, in.problem.data()};
  std::vector<int> numbers;
  if (auto* part = CMSG_FIRSTHDR(&in.header)) {
    auto bytes = part->cmsg_len - CMSG_LEN(0);
    numbers.resize(bytes / sizeof(int));
    std::memcpy(numbers.data(), CMSG_DATA(part), bytes);
  }
  std::vector<open_file> sockets(numbers.begin(), numbers.end());
  if (sockets.empty() || (in.header.msg_flags & MSG_CTRUNC) != 0)
    return failure{ec::overloaded, "eventd has too many open files"};
  return sockets;
}

} // namespace eventd::runtime
