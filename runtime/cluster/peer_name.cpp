// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/cluster/peer_name.hpp"

#include <cstring>

#include <netdb.h>

namespace eventd::runtime {

task<result<peer_name::endpoints>> peer_name::find() {
  boost::system::error_code is_name;
  if (auto address = net::ip::make_address(host_, is_name); !is_name)
    co_return endpoints(1, tcp::endpoint{address, port_});
  auto look_up = [last = last_, host = host_, port = std::to_string(port_)] {
    addrinfo wanted{};
    wanted.ai_socktype = SOCK_STREAM;
    addrinfo* list = nullptr;
    auto code = ::getaddrinfo(host.c_str(), port.c_str(), &wanted, &list);
    std::lock_guard guard{last->mutex};
    if (code == 0 || code == EAI_NONAME)
      last->found.clear();
    if (code != 0) {
      last->problem = ::gai_strerror(code);
      return false;
    }
    for (const auto* x = list; x != nullptr; x = x->ai_next)
      std::memcpy(last->found.emplace_back().data(), x->ai_addr, x->ai_addrlen);
    ::freeaddrinfo(list);
    return true;
  };
  std::ignore = co_await threads_.run(host_, look_up);
  std::lock_guard guard{last_->mutex};
  if (last_->found.empty())
    co_return failure{ec::unreachable,
                      "its name was not resolved: " + last_->problem};
  co_return last_->found;
}

} // namespace eventd::runtime
