// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "actors/filter/filter.hpp"
#include "actors/object/document.hpp"
#include "actors/source/apiserver/position.hpp"
#include "actors/source/plan.hpp"

/// Changes of a Kubernetes API as CloudEvents, as Knative's sources make them.
/// Pure; never blocks.
namespace eventd::actors {

/// What an event says of its object.
enum class event_form : uint8_t {
  reference, ///< Where it is: `ApiServerSource` with mode Reference.
  resource,  ///< All of it: mode Resource.
  story,     ///< An Event of Kubernetes: `KubernetesEventSource`.
};

/// Only objects with such a controller count. Empty texts match everything.
struct wanted_owner {
  std::string api_version;
  std::string kind;

  /// @param object has `metadata.ownerReferences`
  bool owns(const json::object& object) const;
};

/// What is the same in all events of one watch.
struct event_pattern {
  event_form form = event_form::reference;
  std::string source; ///< URL of the API.
  std::string api_version;
  std::string kind;
  /// Objects can be selected again after they were not: they can be removed
  /// more than once.
  bool is_selective = false;
  /// References lead to what controls an object: `controller` of 2019.
  bool to_controller = false;
  /// It sees an event before `ceOverrides` are added, as in Knative.
  event_filter filter = {};
};

/// "dev.knative.apiserver.resource.add"
std::string type_of(event_form form, change_type change);

/// The event that tells of a change.
/// @param object in its last state; of one that nobody has seen go, its
///   metadata has the name, namespace and uid, and the last known version
/// @returns none: the form does not tell of such changes, or the filter does
///   not match
std::optional<source_event> event_of(const event_pattern& pattern,
                                     change_type change,
                                     const json::object& object,
                                     int64_t now_ms);

/// Path of an object as Knative writes it, with a guess of the plural:
/// "/apis/v1/namespaces/default/pods/a".
std::string path_of_object(std::string_view api_version, std::string_view kind,
                           std::string_view namespace_name,
                           std::string_view name);

} // namespace eventd::actors
