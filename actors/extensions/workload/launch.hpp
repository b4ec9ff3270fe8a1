// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>

#include "actors/base/host/program_requests.hpp"
#include "actors/kind/kind.hpp"
#include "actors/kind/workloads/workload_spec.hpp"

/// Turns a workload into what HOST starts. Pure; never blocks.
namespace eventd::actors {

/// Where the instances of a workload send their events.
struct bound_sink {
  std::string url;       ///< `K_SINK`. It may hold a token.
  std::string plain_url; ///< For `--sink` of 2019, which all users can see.
  std::string overrides; ///< `K_CE_OVERRIDES`
};

struct launch_context {
  /// Returns an object of the same namespace, if it exists.
  std::function<std::optional<json::object>(const reference&)> find;
  bool as_image = false; ///< See `runs_as_image`.
  std::optional<bound_sink> sink;
  std::string node_name;  ///< The `spec.nodeName` of its Pods.
  uint16_t node_port = 0; ///< Of `--listen`.
};

/// Returns the request with which HOST starts an instance, without what differs
/// between instances. It looks up Secrets and ConfigMaps. Its `port` is that of
/// the container, or 8080 if the workload is `on_demand` and names none.
/// @errors `ec::invalid_resource`; `reason` is that of a condition
result<run_program> make_launch(const workload_spec& x,
                                const launch_context& in);

/// Returns the request for one instance, with the name of its Pod in
/// HOSTNAME, in the `name_variables` and in the references to these.
/// A job also gets its event.
run_program for_instance(run_program x, const std::string& pod_name,
                         const std::string& event);

using variable_map = std::map<std::string, std::string, std::less<>>;

/// Replaces $(NAME) with the variable of that name, as Kubernetes does. Unknown
/// names stay, and $$(NAME) becomes $(NAME). It stops once the result is too
/// long for a process.
std::string with_variables(std::string_view text, const variable_map& known);

/// Whether a SinkBinding has this workload as its subject.
bool binds(const json::object& binding, const resource_kind& kind,
           const json::object& workload);

/// Returns the port of the container to which a `v1` Service sends.
uint16_t target_port_of(const json::object& service, const workload_spec& x);

} // namespace eventd::actors
