// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <chrono>
#include <cstddef>
#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

#include <boost/asio/ip/address.hpp>

#include "runtime/base/net/net.hpp"
#include "storage/model/error.hpp"

namespace eventd::runtime {

/// The longest wait for a lookup. It is enough to try three silent name servers
/// twice each.
inline constexpr std::chrono::milliseconds lookup_timeout{15'000};

/// How many names one I/O context looks up at a time. Beyond it, lookups fail
/// with `ec::overloaded`.
inline constexpr size_t lookups_max = 1'024;

/// Finds the addresses of host names, as /etc/hosts, /etc/resolv.conf and
/// /etc/nsswitch.conf say. A lookup never waits for another. Callers who ask
/// for the same name at the same time share one lookup, but nothing is cached.
/// Threads: the I/O thread. Blocking: never, because c-ares runs on another
/// thread, which all resolvers share.
class resolver {
public:
  using clock = std::chrono::steady_clock;
  using addresses = std::vector<net::ip::address>;

  /// @param servers "127.0.0.1:5353,…" instead of those of /etc/resolv.conf
  explicit resolver(net::io_context& context, std::string servers = {});
  ~resolver();
  resolver(const resolver&) = delete;
  resolver& operator=(const resolver&) = delete;

  /// Returns at least one address of a name, the best first. For an address it
  /// returns that address, and for "localhost" both loopback addresses (RFC
  /// 6761 6.3).
  /// @param until when this caller gives up; others keep waiting
  /// @errors `ec::unreachable`: the name has no address, or the resolver is
  ///   closed; `ec::timeout`, `ec::overloaded`
  task<result<addresses>> find(std::string host, clock::time_point until);

  /// Ends all lookups with `ec::unreachable`.
  void close();

  /// Returns how many names are being looked up.
  size_t lookups() const { return lookups_.size(); }

private:
  class session;
  struct session_list;
  struct lookup;

  std::shared_ptr<lookup> start(const std::string& host);

  void finish(const std::string& host, result<addresses> found);

  net::io_context& context_;
  const std::string servers_;
  bool closed_ = false;
  std::unordered_map<std::string, std::shared_ptr<lookup>> lookups_;
  std::shared_ptr<session_list> sessions_; ///< Null until the first lookup.
};

} // namespace eventd::runtime
