// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>

namespace eventd::actors {

/// A set of fields of an object, as a tree in Kubernetes' format FieldsV1,
/// which `managedFields` uses. The name of a branch is "f:" and the name of a
/// field, or "k:" and the key of a list element such as {"port":80}, or "v:"
/// and the element itself. No branch is empty.
struct field_set {
  bool has_itself = false; ///< Whether the root of this tree is in the set.
  std::map<std::string, field_set, std::less<>> inner;

  bool empty() const { return !has_itself && inner.empty(); }
  /// Returns the branch, or null if the set has no field in it.
  const field_set* find(const std::string& branch) const;
  /// Adds a branch, if it is not empty.
  void put(const std::string& branch, field_set fields);

  void add(const field_set& more);
  void remove(const field_set& fewer);

  friend bool operator==(const field_set&, const field_set&) = default;
};

/// Returns the fields that are in both.
field_set common(const field_set& x, const field_set& y);

/// Returns the set in the form of `fieldsV1`: {"f:spec": {"f:ports":
/// {"k:{\"port\":80}": {".": {}, "f:name": {}}}}}.
boost::json::object to_fields_v1(const field_set& x);
/// Returns none if the value is not valid FieldsV1.
std::optional<field_set> from_fields_v1(const boost::json::value& x);

/// Returns the paths of all fields, as Kubernetes shows them to people:
/// ".spec.ports[port=80].name".
std::vector<std::string> paths_of(const field_set& x);

} // namespace eventd::actors
