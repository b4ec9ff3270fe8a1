// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "actors/base/filter/filter.hpp"
#include "actors/base/object/document.hpp"
#include "actors/source/apiserver/position.hpp"
#include "actors/source/plan.hpp"

/// Turns the changes of a Kubernetes API into the same CloudEvents as Knative's
/// sources do. Pure.
namespace eventd::actors {

/// What an event carries as its data.
enum class event_form : uint8_t {
  reference,        ///< A reference: `ApiServerSource` in mode Reference.
  resource,         ///< The whole object: mode Resource.
  kubernetes_event, ///< An Event of Kubernetes: `KubernetesEventSource`.
};

/// Selects objects by their controller. An empty member matches everything.
struct wanted_owner {
  std::string api_version;
  std::string kind;

  /// Looks for the controller in `metadata.ownerReferences`.
  bool owns(const json::object& object) const;
};

/// What all events of one watch have in common.
struct event_pattern {
  event_form form = event_form::reference;
  std::string source; ///< URL of the API.
  std::string api_version;
  std::string kind;
  /// An object can leave the selection and come back, so it can be removed more
  /// than once.
  bool is_selective = false;
  /// Events refer to the object's controller, as with `controller` of 2019.
  bool to_controller = false;
  /// The filter sees an event before `ceOverrides` are added, as in Knative.
  event_filter filter = {};
};

/// Returns a type such as "dev.knative.apiserver.resource.add".
std::string type_of(event_form form, change_type change);

/// Returns the event for a change. Returns none if the form has no event for
/// such a change, or if the filter does not match.
/// @param object its last state. If the watch has missed its deletion, it has
///   only the name, namespace, uid and last known version.
std::optional<source_event> event_of(const event_pattern& pattern,
                                     change_type change,
                                     const json::object& object,
                                     int64_t now_ms);

/// Returns the path of an object as Knative writes it, with a guessed plural:
/// "/apis/v1/namespaces/default/pods/a".
std::string path_of_object(std::string_view api_version, std::string_view kind,
                           std::string_view namespace_name,
                           std::string_view name);

} // namespace eventd::actors
