// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "runtime/base/config/node_address.hpp"
#include "storage/model/error.hpp"
#include "storage/model/limits.hpp"

namespace CLI {
class App;
}

namespace eventd::runtime {

/// The settings of a cluster that are used as they were given.
struct cluster_basics {
  std::string tls_cert; ///< PEM files: all three, or none.
  std::string tls_key;
  std::string tls_ca;
  unsigned election_ms = 400; ///< 100 to 60 000.
  unsigned heartbeat_ms = 80; ///< 10 to less than half of `election_ms`.
  uint64_t raft_log_entries = limits::raft_start_distance_entries;
};

/// What a node of a cluster has to know, checked together.
struct cluster_config : cluster_basics {
  struct peer {
    uint64_t node; ///< 1 to 65535, unique.
    std::string host;
    uint16_t port; ///< Never 0.
  };

  uint64_t node_id = 0;    ///< 1 to 65535.
  std::string listen;      ///< HOST:PORT, as the others dial it.
  std::string host;        ///< The IP address to bind; may be 0.0.0.0.
  uint16_t port = 0;       ///< The port to bind.
  std::vector<peer> peers; ///< By node, without this one. May be empty.
  bool checks_accounts = false; ///< See `transport_options`.
};

/// The same as flags, environment and file say it; empty where they do not.
struct cluster_flags : cluster_basics {
  std::optional<uint64_t> node_id;
  std::string listen;
  std::string peers; ///< "1=HOST:PORT,2=HOST:PORT".
};

/// Adds `--node-id` and its kin, which write into `x`.
/// @pre `x` outlives `app`
void add_cluster_options(CLI::App& app, cluster_flags& x);

/// Whether nodes may dial each other at this address, which the operator wrote
/// as `shown`.
/// @errors `ec::invalid_config`: a sentence that begins with `shown`
result<void> check_dialed(const std::string& shown, const node_address& address,
                          bool has_tls);

/// Checks the flags together. Without `--node-id` and all that needs it the
/// node is alone, and there is no value.
/// Blocking: looks whether the TLS files can be read.
/// @errors `ec::invalid_config`, naming the flag
result<std::optional<cluster_config>> check_cluster(const cluster_flags& x);

} // namespace eventd::runtime
