// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "actors/base/budgets/node_memory.hpp"
#include "runtime/base/config/access_config.hpp"
#include "runtime/base/config/cluster_config.hpp"
#include "runtime/base/config/engine_config.hpp"
#include "runtime/base/config/gateway_limits.hpp"
#include "runtime/base/config/proxy_config.hpp"
#include "runtime/base/config/reclaim_config.hpp"
#include "runtime/base/config/resources.hpp"
#include "runtime/base/config/service_config.hpp"
#include "runtime/base/config/source_config.hpp"
#include "runtime/base/config/trusted_proxies.hpp"
#include "runtime/base/config/web_config.hpp"
#include "storage/model/error.hpp"

namespace eventd::runtime {

/// All that can be set about a node. A flag beats the environment
/// (`EVENTD_…`), which beats the file, which beats the default.
struct config {
  std::string listen = "127.0.0.1:8080";
  std::string plain_listen; ///< Beside a `listen` with TLS.
  std::string probe_listen; ///< Only for health checks, without TLS.
  std::string amqp_listen;  ///< With TLS if `listen` has it.
  std::string amqp_plain_listen;
  std::string amqp_management_listen;
  std::string amqp_definitions; ///< The path of a file.
  std::vector<std::string> amqp_no_copies;
  std::string data_dir = "./eventd-data";
  std::string log_level = "info";  ///< trace debug info warn error
  std::string log_format = "text"; ///< text json
  bool insecure = false;           ///< Lets everybody in, from anywhere.
  std::optional<uint32_t> shards;  ///< Fixed when the data is made.
  std::string compression = "lz4"; ///< lz4 none
  reclaim_config reclaim;
  bool pauses_deliveries = false;
  gateway_limits bounds;
  web_config web;
  trusted_proxies balancers;
  access_config access;
  proxy_config proxy;           ///< For requests that this node makes.
  actors::service_map services; ///< The same on all nodes.
  source_config sources;
  actors::engine_flags engines; ///< The same on all nodes. Never log it.
  uint32_t io_threads = 1;
  uint64_t memory_bytes_max = actors::medium_node_bytes;
  disk_threads threads;         ///< From the cores and the memory.
  uint32_t open_tables_max = 0; ///< From the limit of open files.
  // From the settings that end with `listen`:
  std::string host;
  uint16_t port = 0;
  std::string plain_host = "127.0.0.1";
  uint16_t plain_port = 0;
  std::string probe_host;
  uint16_t probe_port = 0;
  std::string amqp_host;
  uint16_t amqp_port = 0;
  std::string amqp_plain_host;
  uint16_t amqp_plain_port = 0;
  std::string amqp_management_host;
  uint16_t amqp_management_port = 0;
  bool is_management_local = true;
  std::optional<cluster_config> cluster; ///< None: a node of its own.

  std::string kafka_compression; ///< If empty, it follows `compression`.
  bool compresses() const { return compression != "none"; }
};

/// What the command line asks for.
struct command_line {
  config settings;
  std::optional<std::string> print; ///< `--help`, `--version`: print and end.
  bool version = false; ///< The caller adds the libraries of the engines.
  std::string restore;  ///< The backup that fills the data directory first.
  bool restore_only = false; ///< End after the restore.
  std::string downgrade;     ///< Prepare the data for this version, and end.
  bool salvage = false; ///< Rebuild the data directory first, if it is damaged.
};

/// Reads flags, environment and file, and checks them together. A variable
/// `EVENTD_…` that is no option is refused as an unknown flag is, except
/// `EVENTD_SERVER`, `EVENTD_LOG_…`, what tests are told by (`EVENTD_BIN_DIR`,
/// `EVENTD_WITHOUT_ROOT`, `EVENTD_TEST_…`), and what Kubernetes sets by
/// itself where a Service has the name eventd (`EVENTD_SERVICE_HOST`,
/// `EVENTD_PORT_8080_TCP`…).
/// @errors `ec::invalid_config`, naming the flag, variable or line:column.
result<command_line> parse_command_line(int argc, const char* const* argv);

/// Versions of eventd and of what it is built on, as `--version` prints them.
std::string version_text();

/// The version of eventd alone, such as "1.2.3".
std::string version_number();
/// The same as a JSON object, for `/version`.
std::string version_json();

} // namespace eventd::runtime
