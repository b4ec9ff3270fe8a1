// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace eventd::actors {

/// A server that the gateway reaches over HTTP.
struct url_destination {};

/// The URL has the form of a channel's address. If it turns out to mean a
/// server elsewhere, the CHANNEL SENDER hands the delivery to the gateway.
struct channel_destination {};

struct group_destination {
  std::string name;        ///< "namespace/name"
  bool is_foreign = false; ///< The sender is in another namespace.
};

/// The workload to which a host leads.
struct served_host {
  std::string key; ///< Of the workload.
  std::string namespace_name;
  std::string name;       ///< Of the Service or JobSink that has the host.
  std::string_view group; ///< The API group of that object.
  bool is_job = false;    ///< Only its own Subscription may send to it.
  bool is_transform = false;
  int64_t timeout_ms = 0; ///< How long an event may take there; 0: unknown.
  std::string sink = {};  ///< The URL to which a transform sends, if any.
  std::vector<uint16_t> unserved_ports = {}; ///< Of a `v1` Service.
  bool is_cluster_local = false; ///< It has no host below `--domain`.

  /// Returns the resource whose `proxy` a sender must be allowed.
  std::string_view resource() const {
    return is_transform ? "eventtransforms" : "services";
  }
};

/// What the target of a delivery means on this node.
using resolved_destination = std::variant<url_destination, channel_destination,
                                          group_destination, served_host>;

inline bool is_transform(const resolved_destination& to) {
  const auto* served = std::get_if<served_host>(&to);
  return served && served->is_transform;
}

} // namespace eventd::actors
