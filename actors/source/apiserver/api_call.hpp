// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "actors/source/apiserver/object_event.hpp"
#include "actors/source/plan.hpp"

/// Calls of a Kubernetes API, and what its refusals mean. Pure; never blocks.
namespace eventd::actors {

/// Where the API is, and who calls it.
struct api_access {
  kube_access api;
  std::string account; ///< "the ServiceAccount events-sa"
};

/// What one lane watches.
struct watch_order {
  std::string lane; ///< What its marks begin with.
  api_access access;
  event_pattern pattern;
  wanted_owner owner;
  std::string namespace_name; ///< Empty: all of them.
  std::string labels;         ///< Selects objects; empty: all.
  /// Selects namespaces; empty: all. Only if all of them are watched.
  std::string namespace_labels;
  /// Are there events of the objects that exist when the watch begins?
  bool tells_existing = false;
  /// The API is that of this eventd. A restore takes the source's position
  /// back with it, so a lower version only comes from another node.
  bool is_own_api = false;
};

/// How the API names a kind of objects.
struct api_resource {
  std::string plural; ///< "pods"; empty: not known yet.
  bool is_namespaced = true;
};

/// Asks for the resources of a version: "/api/v1", "/apis/apps/v1".
http_call discovery_call(const watch_order& order);

/// Finds the kind of `order` in the answer.
/// @errors `ec::not_found`, `ec::invalid_request`; the detail is a sentence
result<api_resource> find_resource(const watch_order& order,
                                   std::string_view body);

/// Asks for the namespaces that the order selects.
http_call namespaces_call(const watch_order& order);

/// Asks for a page of objects.
/// @param only_metadata the server may leave out the rest of each object
http_call list_call(const watch_order& order, const api_resource& resource,
                    const std::string& page, size_t limit, bool only_metadata);

/// Asks whether the API has reached a version. The answer is a short list.
http_call version_call(const watch_order& order, const api_resource& resource,
                       const std::string& version);

/// Asks for the object with the namespace and name of `object`, whatever its
/// labels are. The answer is a list, so the call needs no further right. It is
/// no stream, and leaves a watch open.
http_call lookup_call(const watch_order& order, const api_resource& resource,
                      const json::object& object);

/// How long a server keeps a watch open. It is short, so that a connection that
/// is dead is soon noticed. Unit: s.
inline constexpr int64_t watch_s = 120;

/// Asks for all changes after a version.
http_call watch_call(const watch_order& order, const api_resource& resource,
                     const std::string& version);

/// How many ms each piece of an answer may take.
inline constexpr int64_t answer_wait_ms = 30'000;
inline constexpr int64_t watch_wait_ms = watch_s * 1'000 + answer_wait_ms;

/// Does the refusal mean that the version is not known any more, or not yet?
/// Then all objects have to be listed.
bool is_version_lost(const http_reply& reply);

/// What to tell the user of a refusal.
/// @param verb "list" or "watch"
/// @param what "pods"
give_up refusal(const watch_order& order, std::string_view verb,
                std::string_view what, const http_reply& reply);

} // namespace eventd::actors
