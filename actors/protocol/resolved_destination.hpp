// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>
#include <variant>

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
};

/// What the target of a delivery means on this node.
using resolved_destination = std::variant<url_destination, channel_destination,
                                          group_destination, served_host>;

} // namespace eventd::actors
