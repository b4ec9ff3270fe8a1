// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "runtime/gateway/server/worker.hpp"

namespace eventd::runtime {

/// For a node without authentication: finds out whether another node of its
/// cluster has published a key for tokens. It then sets
/// `server_shared::is_secured`, or else clears `may_be_secured`.
task<> check_for_secured_cluster(io_worker& worker);

} // namespace eventd::runtime
