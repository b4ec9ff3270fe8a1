// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/local_account.hpp"

#include <algorithm>
#include <cstring>
#include <span>
#include <vector>

#include <grp.h>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/tcp.h>
#include <pwd.h>
#include <sys/socket.h>
#include <unistd.h>

namespace eventd::runtime {

namespace {

void copy_address(const net::ip::address& from, std::span<uint32_t, 4> to) {
  if (from.is_v4())
    to[0] = htonl(from.to_v4().to_uint());
  else
    std::memcpy(to.data(), from.to_v6().to_bytes().data(), to.size_bytes());
}

} // namespace

std::optional<uid_t> owner_of_client(const tcp::endpoint& client,
                                     const tcp::endpoint& server) {
  struct {
    nlmsghdr head;
    inet_diag_req_v2 body;
  } request{};
  request.head.nlmsg_len = sizeof request;
  request.head.nlmsg_type = SOCK_DIAG_BY_FAMILY;
  request.head.nlmsg_flags = NLM_F_REQUEST;
  request.body.sdiag_family = client.address().is_v4() ? AF_INET : AF_INET6;
  request.body.sdiag_protocol = IPPROTO_TCP;
  auto& id = request.body.id;
  id.idiag_sport = htons(client.port());
  id.idiag_dport = htons(server.port());
  copy_address(client.address(), id.idiag_src);
  copy_address(server.address(), id.idiag_dst);
  std::ranges::fill(id.idiag_cookie, INET_DIAG_NOCOOKIE);
  struct {
    nlmsghdr head;
    inet_diag_msg body;
  } answer{};
  auto link
    = ::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG);
  if (link < 0)
    return {};
  // The kernel has queued its answer when `send` returns.
  auto size = ::send(link, &request, sizeof request, 0) < 0
                ? -1
                : ::recv(link, &answer, sizeof answer, MSG_DONTWAIT);
  ::close(link);
  // A closed socket has no inode, and is reported as root's. And if there is no
  // such connection, the kernel reports a listener on the client's port.
  if (size != sizeof answer || answer.head.nlmsg_type != SOCK_DIAG_BY_FAMILY
      || answer.body.idiag_inode == 0 || answer.body.idiag_state == TCP_LISTEN)
    return {};
  return answer.body.idiag_uid;
}

bool is_trusted_account(uid_t user) {
  constexpr size_t entry_bytes_max = 16'384;
  constexpr int groups_max = 4'096;
  if (user == 0 || user == ::geteuid())
    return true;
  passwd entry{};
  passwd* found = nullptr;
  std::vector<char> texts(entry_bytes_max);
  if (::getpwuid_r(user, &entry, texts.data(), texts.size(), &found) != 0
      || !found)
    return false;
  std::vector<gid_t> groups(groups_max);
  auto count = groups_max;
  return ::getgrouplist(entry.pw_name, entry.pw_gid, groups.data(), &count) >= 0
         && std::ranges::contains(
           std::span{groups}.first(static_cast<size_t>(count)), ::getegid());
}

} // namespace eventd::runtime
