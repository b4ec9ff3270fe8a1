// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "actors/source/apiserver/object_event.hpp"
#include "actors/source/plan.hpp"

/// Builds the calls to a Kubernetes API, and explains its errors. Pure.
namespace eventd::actors {

/// Where the API is, and who calls it.
struct api_access {
  kube_access api;
  std::string account; ///< "the ServiceAccount events-sa"
};

/// The objects that one reader watches.
struct watch_order {
  std::string reader; ///< The prefix of the reader's marks.
  api_access access;
  event_pattern pattern;
  wanted_owner owner;
  std::string namespace_name; ///< If empty, all namespaces.
  std::string labels;         ///< Selects objects. If empty, all.
  /// Selects namespaces if `namespace_name` is empty. If empty, all.
  std::string namespace_labels;
  /// The reader also sends events for the objects that exist when it first
  /// starts.
  bool sends_existing = false;
  /// The API is that of this eventd. A restore also resets the position of the
  /// source, so a lower version can only come from another node.
  bool is_own_api = false;
};

/// How the API names a kind of objects.
struct api_resource {
  std::string plural; ///< "pods". Empty until discovery has answered.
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
/// labels are. The call is a list, so it needs no extra permission. It is not
/// a stream, so an open watch stays open.
http_call lookup_call(const watch_order& order, const api_resource& resource,
                      const json::object& object);

/// How many seconds the server keeps a watch open. This is short, so that the
/// reader soon notices a dead connection.
inline constexpr int64_t watch_s = 120;

/// Asks for all changes after a version.
http_call watch_call(const watch_order& order, const api_resource& resource,
                     const std::string& version);

/// The timeout for each piece of an answer.
inline constexpr int64_t answer_wait_ms = 30'000;
inline constexpr int64_t watch_wait_ms = watch_s * 1'000 + answer_wait_ms;

/// Whether the error means that the API no longer knows the version, or does
/// not know it yet. The reader then has to list all objects.
bool is_version_lost(const http_reply& reply);

/// Turns an error of the API into a reason and a message for the user.
/// @param verb "list" or "watch"
/// @param resource "pods"
give_up refusal(const watch_order& order, std::string_view verb,
                std::string_view resource, const http_reply& reply);

} // namespace eventd::actors
