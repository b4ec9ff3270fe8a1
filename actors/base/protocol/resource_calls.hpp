// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>

/// Requests about objects, as version 1 of the protocol between nodes has them.
namespace eventd::actors {

enum class resource_verb : uint8_t {
  get,
  list,
  create,
  replace,
  apply,
  remove
};

/// A request to the resource API. Kubernetes API conventions.
struct resource_request {
  resource_verb verb = resource_verb::get;
  std::string group;          ///< "messaging.knative.dev"
  std::string version;        ///< "v1"
  std::string plural;         ///< "channels", "subscriptions"
  std::string namespace_name; ///< Empty for a list: all namespaces.
  std::string name;
  std::string body; ///< JSON, where the verb has one.
  bool dry_run = false;
};

struct resource_response {
  bool created = false; ///< `create`, or an `apply` that made it.
  std::string body;     ///< JSON: the object, or the list.
};

} // namespace eventd::actors
