// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "actors/base/host/engine_plan.hpp"
#include "actors/kind/destination.hpp"

/// Reads from a log's object, and from the ConfigMaps and Secrets of Knative,
/// which topic it wants and how to reach it. Pure.
namespace eventd::actors {

/// Where the operator's ConfigMaps and Secrets are.
inline constexpr std::string_view operator_namespace = "knative-eventing";

/// The engines that flags name. They must be the same on all nodes.
struct engine_flags {
  std::string kafka_servers;
  std::string nats_url;
  std::string pubsub_project;
  std::string pubsub_url;    ///< If empty, Google's.
  std::string pubsub_secret; ///< "namespace/name/key"; may be empty.
  /// Reads the YAML in `config-nats`. The node sets it, because actors know
  /// only JSON. Other namespaces see its errors, so they quote no text.
  result<json::object> (*parse_settings)(std::string_view) = parse_document;
};

struct topic_context {
  const engine_flags& flags;
  /// Returns an object of any namespace, if it exists.
  std::function<std::optional<json::object>(const reference&)> find;
  /// An administrator has created the object.
  bool is_by_administrator = false;
  /// `topic_order::origin` as it was when the log got its engine. None if it
  /// gets it now. A log never moves to servers of another origin.
  std::optional<std::string> origin = {};
};

struct topic_order {
  /// Complete but for `owner`. The caller keeps the first `name` and `subject`.
  topic_plan plan;
  /// What names the servers: "flag", "spec", or a ConfigMap's "namespace/name".
  std::string origin;
  /// Sentences about settings that have no effect.
  std::vector<std::string> warnings;
  /// The limits of retention that the object itself names, as in
  /// `topic_check::may_shorten`. Defaults and ConfigMaps do not count.
  json::object retention = {};
  bool names_partitions = false; ///< `plan.partitions_min` is not a default.
};

/// Returns what the object asks of this engine. An object that only shares its
/// log with one that wants the engine gets the defaults.
///
/// If the servers are known but something else is missing or wrong, such as a
/// Secret, `plan.problem` says so. With an `origin`, that is also the case if
/// the servers are no longer known.
/// @errors without an `origin`, `ec::not_found` if nothing names the servers.
///   The detail says which flag or ConfigMap would
result<topic_order> read_topic(engine_kind engine, const json::object& document,
                               const topic_context& in);

} // namespace eventd::actors
