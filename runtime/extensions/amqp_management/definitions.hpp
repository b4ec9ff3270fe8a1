// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <set>

#include "runtime/base/net/net.hpp"
#include "runtime/extensions/amqp_management/shapes.hpp"

namespace eventd::limits {

/// Room for about 200 000 queues and bindings. Larger definitions are refused.
inline constexpr size_t definitions_bytes_max = size_t{32} << 20;
inline constexpr size_t definitions_values_max = 2'000'000;

} // namespace eventd::limits

namespace eventd::runtime {
class io_worker;
class wire_protocol;
} // namespace eventd::runtime

/// RabbitMQ's definitions.json.
namespace eventd::runtime::management {

class backend;

struct definition_list {
  std::string_view key;
  std::string_view noun;
  shape fields;
  bool is_in_vhost = true; ///< The export of one virtual host has it.
};

inline constexpr auto definition_lists = std::to_array<definition_list>({
  {"vhosts", "virtual host", vhost_shape, false},
  {"policies", "policy", policy_shape},
  {"parameters", "operator policy", policy_shape},
  {"exchanges", "exchange", exchange_shape},
  {"queues", "queue", queue_shape},
  {"bindings", "binding", binding_shape},
  {"users", "user", user_shape, false},
  {"permissions", "permission", permission_shape, false},
  {"topic_permissions", "topic permission", topic_shape, false},
});

struct definitions {
  /// Has each key of `definition_lists`. The entries have passed `read_shape`.
  std::map<std::string_view, std::vector<json::object>> lists;
  std::vector<std::string> left_out; ///< Entries that eventd cannot import.
  /// The virtual host and name of each queue that is left out as temporary.
  std::set<std::pair<std::string, std::string>> temporary;
  std::string assumed_vhost; ///< For entries that name none, if there are any.
  bool is_export = false;    ///< A broker has written it.
  bool is_seed = false; ///< Only for a start with data that never had users.
};

/// Pure.
/// @param host if it is set, all goes into this virtual host
/// @errors `ec::invalid_request`, with the place
result<definitions> read_definitions(std::string_view bytes,
                                     std::string_view host = {});

/// Returns the first few names, for one line of the log.
std::string some_of(const std::set<std::string>& names);

/// "the queue 'jobs' in the virtual host '/'"
std::string title_of(std::string_view noun, const json::object& entry);

struct import_report {
  std::vector<std::string> left_out; ///< Each names the thing, and says why.
  /// The first of them that refers to something that the definitions lack.
  std::string broken = {};
  bool lacks_room = false; ///< A full disk or a quota has left some out.
};

/// Adds and updates, and deletes nothing. It logs what it leaves out. Users
/// come last, so that a new one finds all in place, but also after a failure.
/// @errors only those after which the same import may succeed
task<result<import_report>> import_definitions(backend& to,
                                               const definitions& given);

/// Blocks. @errors `ec::invalid_config`
result<definitions> read_definitions_file(const std::string& path);

/// Imports with all rights, and tries again until it succeeds or the node
/// stops. It resets `server_shared::is_importing`.
task<> import_at_start(io_worker& worker, wire_protocol& amqp,
                       definitions given);

} // namespace eventd::runtime::management
