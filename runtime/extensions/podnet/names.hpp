// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "actors/base/protocol/workloads.hpp"

/// The names by which a container finds Services and channels. Addresses are
/// IPv4, in the machine's byte order. Pure.
namespace eventd::runtime {

/// Each name gets its own address from 127.96.0.1 on. So a connection tells
/// which one was meant, whatever its port and its `Host` are.
inline constexpr uint32_t first_neighbour = 0x7f600001;

/// How many of these names one container may use. Further lookups fail.
inline constexpr size_t neighbours_max = 4'096;

/// The C libraries use no more.
inline constexpr size_t name_servers_max = 3;

std::string address_bytes(uint32_t address);

struct resolver_settings {
  std::string text;
  std::vector<uint32_t> servers; ///< At least one.
};

/// Returns a resolv.conf that first searches the namespace, and whose first
/// name server has IPv4.
resolver_settings with_cluster_domains(std::string_view text,
                                       const std::string& namespace_name);

struct name_answer {
  std::string message; ///< Empty if the query is too short to be answered.
  enum : uint8_t {
    at_once,
    if_unknown,     ///< Only if the real name server has no useful answer.
    if_unreachable, ///< Only if the real name server cannot be asked.
  } when = at_once;

  /// Whether the client should get this instead of the real answer.
  bool replaces(std::string_view real) const;
};

/// The name server of one container (RFC 1035).
class pod_names {
public:
  pod_names(const actors::served_hosts& services, std::string namespace_name)
    : services_(services), namespace_(std::move(namespace_name)) {}

  /// @param server to which the container has sent it
  name_answer answer(std::string_view query, uint32_t server = 0);

  /// Returns the full name that has got this address, or an empty text.
  std::string host_at(uint32_t address) const;

private:
  std::string full_name(const std::string& name) const;

  const actors::served_hosts& services_;
  std::string namespace_;
  std::vector<std::string> hosts_; ///< In the order of their addresses.
};

} // namespace eventd::runtime
