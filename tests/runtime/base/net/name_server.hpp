// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <system_error>
#include <thread>
#include <vector>

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

namespace eventd::tests {

/// A DNS server on a port of its own. It knows the names that a test gives it,
/// and says that others do not exist. It never answers for `silent` names.
class name_server {
public:
  struct host {
    std::vector<std::string> v4 = {};
    std::vector<std::string> v6 = {};
    bool silent = false;
  };

  explicit name_server(std::map<std::string, host> hosts)
    : hosts_(std::move(hosts)), socket_(::socket(AF_INET, SOCK_DGRAM, 0)) {
    sockaddr_in at{};
    at.sin_family = AF_INET;
    at.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof at;
    if (::bind(socket_, reinterpret_cast<sockaddr*>(&at), size) != 0)
      throw std::system_error{errno, std::generic_category(), "bind"};
    ::getsockname(socket_, reinterpret_cast<sockaddr*>(&at), &size);
    port_ = ntohs(at.sin_port);
    thread_ = std::thread{[this] { run(); }};
  }
  name_server(const name_server&) = delete;
  name_server& operator=(const name_server&) = delete;
  ~name_server() {
    stops_ = true;
    // Sends a datagram to wake the thread, because nothing else would.
    sockaddr_in at{};
    at.sin_family = AF_INET;
    at.sin_port = htons(port_);
    at.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    ::sendto(socket_, "", 0, 0, reinterpret_cast<sockaddr*>(&at), sizeof at);
    thread_.join();
    ::close(socket_);
  }

  /// Returns the address in the form that `resolver` takes.
  std::string address() const { return "127.0.0.1:" + std::to_string(port_); }

  /// How often a name was asked for, for IPv4.
  size_t asked(const std::string& name) const {
    std::lock_guard guard{lock_};
    return static_cast<size_t>(std::count(asked_.begin(), asked_.end(), name));
  }

private:
  static constexpr uint8_t type_a = 1;
  static constexpr uint8_t type_aaaa = 28;

  void run() {
    for (;;) {
      char bytes[512];
      sockaddr_in from{};
      socklen_t size = sizeof from;
      auto n = ::recvfrom(socket_, bytes, sizeof bytes, 0,
                          reinterpret_cast<sockaddr*>(&from), &size);
      if (stops_)
        return;
      if (n < 17)
        continue;
      auto out = answer({bytes, static_cast<size_t>(n)});
      if (!out.empty())
        ::sendto(socket_, out.data(), out.size(), 0,
                 reinterpret_cast<sockaddr*>(&from), size);
    }
  }

  /// RFC 1035 4: a header of 12 bytes, the question, the answers.
  std::string answer(const std::string& query) {
    std::string name;
    size_t at = 12;
    while (at < query.size() && query[at] != 0) {
      auto length = size_t{static_cast<unsigned char>(query[at])};
      name += (name.empty() ? "" : ".") + query.substr(at + 1, length);
      at += length + 1;
    }
    auto type = query.at(at + 2);
    if (type == type_a) {
      std::lock_guard guard{lock_};
      asked_.push_back(name);
    }
    auto found = hosts_.find(name);
    if (found != hosts_.end() && found->second.silent)
      return {};
    std::string records;
    size_t count = 0;
    auto add = [&](int family, const std::string& address) {
      char bytes[16];
      ::inet_pton(family, address.c_str(), bytes);
      size_t length = family == AF_INET ? 4 : 16;
      // The name again, type, class IN, 60 s, length.
      records += {'\xc0', '\x0c', 0, type, 0, 1,
                  0,      0,      0, 60,   0, static_cast<char>(length)};
      records.append(bytes, length);
      ++count;
    };
    if (found != hosts_.end() && type == type_a)
      for (const auto& x : found->second.v4)
        add(AF_INET, x);
    if (found != hosts_.end() && type == type_aaaa)
      for (const auto& x : found->second.v6)
        add(AF_INET6, x);
    std::string out = query.substr(0, 2);
    auto code = static_cast<char>(found == hosts_.end() ? '\x83' : '\x80');
    out += {'\x81', code, 0, 1, 0, static_cast<char>(count), 0, 0, 0, 0};
    return out + query.substr(12, at + 5 - 12) + records;
  }

  const std::map<std::string, host> hosts_;
  const int socket_;
  uint16_t port_ = 0;
  std::atomic<bool> stops_{false};
  mutable std::mutex lock_;
  std::vector<std::string> asked_;
  std::thread thread_;
};

} // namespace eventd::tests
