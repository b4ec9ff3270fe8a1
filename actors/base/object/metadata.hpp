// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "actors/base/object/document.hpp"

/// Names and metadata of objects, by the Kubernetes API conventions. Pure.
namespace eventd::actors {

/// Kubernetes' limit for all annotations of an object together. More is refused
/// with `ec::invalid_resource`.
inline constexpr size_t annotations_bytes_max = size_t{256} << 10;

/// The `metadata` of a manifest. Fields that only a server writes are accepted
/// and dropped, so that an export can be applied, even from a Kubernetes
/// cluster.
struct metadata {
  std::string name;
  std::string generate_name;  ///< The prefix of a new name, if `name` is empty.
  std::string namespace_name; ///< Empty if not given.
  std::string uid;            ///< Empty if not given.
  std::string resource_version; ///< Empty if not given.
  json::object labels;
  json::object annotations;
  std::optional<json::array> finalizers; ///< Strings. None if not given.
  /// None if not given. Incomplete references are left out.
  std::optional<json::array> owners;
};

/// Reads `metadata`, and refuses fields that Kubernetes does not have.
metadata read_metadata(strict_reader fields);

/// Reads only `name`, `generateName` and `namespace`.
metadata read_names(strict_reader& fields);

/// Whether one of our routes begins with this path segment. Such a name can
/// never be a namespace.
bool is_reserved_namespace(std::string_view name);

/// Removes the finalizers of Knative's controllers from a document, such as
/// "channels.messaging.knative.dev", but not "example.com/x". Those controllers
/// do not run here, so nobody else would ever remove them.
void drop_finalizers_of_knative(json::object& document);

/// Checks that a namespace can have this name.
/// @errors `ec::invalid_resource` at "metadata.namespace"
result<void> check_namespace(std::string_view name);

/// Appends five characters, derived from `seed`, to a `generateName`.
std::string generated_name(std::string_view prefix, std::string_view seed);

/// FNV-1a, 64 bits: offset basis 14695981039346656037, prime 1099511628211.
/// It must never change: it picks the shard of a channel or a group, and
/// sources store it in their positions.
uint64_t stable_hash(std::string_view text);

/// This annotation lists the fields that the last manifest of `eventctl` has
/// set. `eventctl` sends it empty, and the server fills it in.
inline constexpr std::string_view applied_fields_key
  = "eventctl.eventd.dev/applied-fields";

/// Returns a new manifest that has only `metadata.ownerReferences`. They link
/// an object that the server creates to its owner, which Kubernetes calls its
/// controller.
json::object controlled_by(const json::object& owner);

/// Returns the owner reference with `controller: true`, or an empty object.
const json::object& controller_of(const json::object& document);

} // namespace eventd::actors
