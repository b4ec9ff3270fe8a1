// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/server/connection_counter.hpp"

#include <algorithm>
#include <string>

#include "runtime/config/host_pattern.hpp"
#include "storage/model/assert.hpp"

namespace eventd::runtime {

namespace ip = boost::asio::ip;

ip::address plain_address(const ip::address& x) {
  if (auto plain = unmapped(x); plain.is_v4() || plain.is_loopback())
    return plain;
  // One machine usually has all addresses of a /64.
  auto bytes = x.to_v6().to_bytes();
  std::fill(bytes.begin() + 8, bytes.end(), uint8_t{0});
  return ip::make_address_v6(bytes);
}

bool is_exempt(const ip::address& x) {
  return plain_address(x).is_loopback();
}

void connection_release::operator()(connection_counter* counter) const {
  counter->leave(address, is_container);
}

result<connection_ticket> connection_counter::enter(const ip::address& from,
                                                    bool is_container) {
  auto address = plain_address(from);
  std::lock_guard guard{mutex_};
  if (is_container && containers_ >= (all_max_ + 1) / 2)
    return failure{ec::overloaded,
                   "containers have half of the node's connections"};
  if (all_ >= all_max_) {
    ++refused_for_all_;
    return failure{ec::overloaded, "the node has " + std::to_string(all_max_)
                                     + " connections, as many as it may"};
  }
  if (!is_exempt(address)) {
    auto& open = by_address_[address]; // Where it is new the bound is not met.
    if (open >= per_address_max_) {
      ++refused_for_address_;
      return failure{ec::overloaded, address.to_string() + " has "
                                       + std::to_string(per_address_max_)
                                       + " connections, as many as it may"};
    }
    ++open;
  }
  ++all_;
  containers_ += is_container ? 1 : 0;
  return connection_ticket{this, connection_release{address, is_container}};
}

void connection_counter::leave(const ip::address& from, bool is_container) {
  std::lock_guard guard{mutex_};
  EVENTD_ASSERT(all_ > 0);
  --all_;
  containers_ -= is_container ? 1 : 0;
  if (is_exempt(from))
    return;
  auto open = by_address_.find(from);
  EVENTD_ASSERT(open != by_address_.end() && open->second > 0);
  if (--open->second == 0)
    by_address_.erase(open);
}

} // namespace eventd::runtime
