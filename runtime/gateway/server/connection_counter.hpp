// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>

#include <boost/asio/ip/address.hpp>

#include "storage/model/error.hpp"

namespace eventd::runtime {

class connection_counter;

/// An address as it is counted: the IPv4 one of a mapped IPv6 one; of another
/// IPv6 one its /64, which is what one machine is given.
boost::asio::ip::address plain_address(const boost::asio::ip::address& x);

/// Whether the address is this machine's own, for which there is no bound of
/// its own: 127.0.0.0/8, ::1, and the former mapped into IPv6.
bool is_exempt(const boost::asio::ip::address& x);

struct connection_release {
  boost::asio::ip::address address;
  bool is_container = false;
  bool is_forwarded = false;

  void operator()(connection_counter* counter) const;
};

/// A connection that was let in, counted until this is destroyed.
using connection_ticket
  = std::unique_ptr<connection_counter, connection_release>;

/// Lets connections in until there are too many, in all or of one address.
/// With a bound of 2 for one address, the third of 192.0.2.1 is refused until
/// one of the others ends; the third of 127.0.0.1 is not.
/// Threads: any. Blocking: for a moment.
class connection_counter {
public:
  connection_counter(size_t all_max, size_t per_address_max)
    : all_max_(all_max), per_address_max_(per_address_max) {}
  connection_counter(const connection_counter&) = delete;
  connection_counter& operator=(const connection_counter&) = delete;

  /// @param is_container containers may have half of all connections
  /// @pre this lives longer than what it answers
  /// @errors `ec::overloaded`, which says of what there are too many
  result<connection_ticket> enter(const boost::asio::ip::address& from,
                                  bool is_container = false);

  /// Counts a client behind a proxy, whose connection has entered already.
  /// Here, loopback is limited like any other address.
  result<connection_ticket>
  enter_forwarded(const boost::asio::ip::address& from);

  size_t size() const { return all_; }
  uint64_t refused_for_all() const { return refused_for_all_; }
  uint64_t refused_for_address() const { return refused_for_address_; }

private:
  friend struct connection_release;

  result<void> count_address(const boost::asio::ip::address& address,
                             const char* hint);
  void leave(const connection_release& ticket);

  const size_t all_max_;
  const size_t per_address_max_;
  std::mutex mutex_;
  std::atomic<size_t> all_{0};
  size_t containers_ = 0;                                 ///< Among `all_`.
  std::map<boost::asio::ip::address, size_t> by_address_; ///< Without zeros.
  std::atomic<uint64_t> refused_for_all_{0};
  std::atomic<uint64_t> refused_for_address_{0};
};

} // namespace eventd::runtime
