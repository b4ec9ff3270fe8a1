// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "runtime/gateway/server/worker.hpp"

namespace eventd::runtime {

/// For a node without authentication: keeps `server_shared::security` up to
/// date. A cluster is secured once a node has published a key for tokens.
task<> watch_cluster_security(io_worker& worker);

} // namespace eventd::runtime
