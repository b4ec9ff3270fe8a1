// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <memory>
#include <string>

#include "actors/base/host/program_requests.hpp"
#include "actors/base/protocol/workloads.hpp"

namespace eventd::runtime {

class open_file;

/// So that one container cannot take the connections of all.
inline constexpr long pod_connections_max = 1'024;

/// The two ends of a connection from a container. Only that container can reach
/// the socket that has accepted it, so it needs no token.
struct pod_call {
  /// All connections of a container share it, which also counts them.
  std::shared_ptr<const actors::pod_account> from;
  std::string host; ///< "stock.shop.svc.cluster.local"
  uint16_t port = 0;
};

/// Connects the containers of a node with its Services and channels.
/// Threads: any.
struct neighbours {
  std::shared_ptr<const actors::served_hosts> services; ///< Null in some tests.
  std::function<void(open_file socket, pod_call call)> serve;
};

} // namespace eventd::runtime
