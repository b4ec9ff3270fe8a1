// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/engine/kafka/session_watch.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

namespace eventd::runtime::engine::kafka {

int session_watch::open_socket(int domain, int type, int protocol) {
  std::lock_guard lock{mutex_};
  auto made = ::socket(domain, type | SOCK_CLOEXEC, protocol);
  if (made >= 0)
    sockets_[made] = clock::now();
  return made;
}

int session_watch::close_socket(int socket) {
  std::lock_guard lock{mutex_};
  sockets_.erase(socket);
  return ::close(socket);
}

clock::time_point session_watch::begin_write() {
  std::lock_guard lock{mutex_};
  return *writes_.insert(clock::now());
}

void session_watch::end_write(clock::time_point began) {
  std::lock_guard lock{mutex_};
  writes_.extract(began);
}

void session_watch::cut_silent() {
  std::lock_guard lock{mutex_};
  if (writes_.empty() || clock::now() < *writes_.begin() + silence_)
    return;
  for (const auto& [socket, opened] : sockets_) {
    tcp_info info{};
    socklen_t size = sizeof info;
    if (opened <= *writes_.begin()
        && ::getsockopt(socket, IPPROTO_TCP, TCP_INFO, &info, &size) == 0
        && milliseconds{info.tcpi_last_data_recv} >= silence_)
      ::shutdown(socket, SHUT_RDWR);
  }
}

} // namespace eventd::runtime::engine::kafka
