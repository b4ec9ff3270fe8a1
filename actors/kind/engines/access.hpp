// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "actors/base/host/engine_plan.hpp"
#include "actors/kind/shapes.hpp"

/// Reads where an engine is and how to log in, for logs and sources. Pure.
namespace eventd::actors {

/// Returns an object, if it exists.
using object_finder
  = std::function<std::optional<json::object>(const reference&)>;

/// Reads Knative's `rabbitmqClusterReference`, and its Secrets. They must be in
/// `namespace_name`. An empty `vhost` means the one in the `uri`, or else "/".
/// @errors `ec::invalid_resource`. Its `reason` is
///   "SecretNotFound", "SecretKeyNotFound" or "ConfigInvalid"
result<engine_access>
read_rabbitmq_access(const json::object& cluster_reference,
                     std::string_view vhost, std::string_view namespace_name,
                     const object_finder& find);

/// Returns "a:9092,b:9093" for a list of servers, or a text with commas. It
/// drops a prefix such as "SSL://". The default port is 9092.
/// @errors `ec::invalid_resource` with the reason "ConfigInvalid", if there is
///   no server or one is malformed. The detail does not name the field
result<std::string> read_kafka_servers(const json::value* servers);

/// Returns "SCRAM-SHA-512" for "scram-sha-512", and "PLAIN" for an empty text.
/// @errors as `read_kafka_servers`, if eventd does not support it
result<std::string> read_sasl_mechanism(std::string_view text);

namespace shapes {

inline constexpr object_schema secret_name({
  {"name", &schemas::text, "Name of a Secret in the same namespace."},
});

inline constexpr object_schema rabbitmq_reference({
  {"name", &schemas::text,
   "Name of a RabbitmqCluster. eventd reads the Secret NAME-default-user, with "
   "the keys host, port, username and password."},
  {"namespace", &schemas::text,
   "Namespace of the Secret. It cannot be another than that of this object."},
  {"connectionSecret", &secret_name,
   "A Secret with the keys uri, username and password, and optionally port, "
   "and ca.crt or caSecretName. It takes precedence over name."},
});

inline constexpr word_schema queue_type({"classic", "quorum"});

} // namespace shapes

} // namespace eventd::actors
