// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

#include <boost/asio/ip/address.hpp>

#include "runtime/net/net.hpp"
#include "storage/model/error.hpp"

namespace eventd::runtime {

/// How long anybody waits for a lookup. Three name servers that do not answer
/// are all tried twice within it.
inline constexpr std::chrono::milliseconds lookup_patience{15'000};

/// Names that are looked up at the same time, in one I/O context. Past it:
/// `ec::overloaded`.
inline constexpr size_t lookups_max = 1'024;

/// Finds the addresses of host names, as /etc/hosts, /etc/resolv.conf and
/// /etc/nsswitch.conf say. A lookup never waits for another; all who ask for
/// the same name at the same time share one. Nothing is remembered.
/// Threads: the I/O thread. Blocking: only to read those files.
class resolver {
public:
  using clock = std::chrono::steady_clock;
  using addresses = std::vector<net::ip::address>;

  /// @param servers "127.0.0.1:5353,…" instead of those of /etc/resolv.conf
  explicit resolver(net::io_context& context, std::string servers = {});
  ~resolver();
  resolver(const resolver&) = delete;
  resolver& operator=(const resolver&) = delete;

  /// The addresses of a name, the best first; at least one. An address stands
  /// for itself, and "localhost" for the two of this machine (RFC 6761 6.3).
  /// @param until when the asker gives up; others go on waiting
  /// @errors `ec::unreachable`: there is none, or the resolver is closed;
  ///   `ec::timeout`, `ec::overloaded`
  task<result<addresses>> find(std::string host, clock::time_point until);

  /// Ends all lookups with `ec::unreachable`.
  void close();

  /// Names that are being looked up.
  size_t lookups() const { return lookups_.size(); }

private:
  class session;
  struct lookup;

  std::shared_ptr<lookup> start(const std::string& host);

  net::io_context& context_;
  const std::string servers_;
  bool closed_ = false;
  std::unordered_map<std::string, std::shared_ptr<lookup>> lookups_;
  /// The newest last. Older ones have lookups under way.
  std::vector<std::unique_ptr<session>> sessions_;
};

} // namespace eventd::runtime
