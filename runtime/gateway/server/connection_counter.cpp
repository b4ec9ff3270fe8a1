// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/server/connection_counter.hpp"

#include <algorithm>
#include <string>

#include "runtime/base/config/host_pattern.hpp"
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
  counter->leave(*this);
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
  const auto* hint
    = is_container ? "" : "; if it is a proxy, name it with --trusted-proxy";
  if (!is_exempt(address))
    if (auto ok = count_address(address, hint); !ok)
      return ok.error();
  ++all_;
  containers_ += is_container ? 1 : 0;
  return connection_ticket{this, connection_release{address, is_container}};
}

result<connection_ticket>
connection_counter::enter_forwarded(const ip::address& from) {
  connection_release release{.address = plain_address(from),
                             .is_forwarded = true};
  std::lock_guard guard{mutex_};
  if (auto ok = count_address(release.address, ""); !ok)
    return ok.error();
  return connection_ticket{this, release};
}

result<void> connection_counter::count_address(const ip::address& address,
                                               const char* hint) {
  auto& count = by_address_[address]; // A new one is below the limit.
  if (count < per_address_max_) {
    ++count;
    return {};
  }
  ++refused_for_address_;
  return failure{
    ec::overloaded,
    address.to_string() + " has " + std::to_string(per_address_max_)
      + " connections, as many as it may (--connections-per-address-max)"
      + hint};
}

void connection_counter::leave(const connection_release& ticket) {
  std::lock_guard guard{mutex_};
  if (!ticket.is_forwarded) {
    EVENTD_ASSERT(all_ > 0);
    --all_;
    containers_ -= ticket.is_container ? 1 : 0;
    if (is_exempt(ticket.address))
      return;
  }
  auto open = by_address_.find(ticket.address);
  EVENTD_ASSERT(open != by_address_.end() && open->second > 0);
  if (--open->second == 0)
    by_address_.erase(open);
}

} // namespace eventd::runtime
