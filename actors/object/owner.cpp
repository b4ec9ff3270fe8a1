// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/object/owner.hpp"

namespace eventd::actors {

json::object controlled_by(const json::object& owner) {
  json::object made;
  auto& meta = made["metadata"].emplace_object();
  meta["ownerReferences"].emplace_array().push_back(
    json::object{{"apiVersion", string_at(owner, "apiVersion")},
                 {"kind", string_at(owner, "kind")},
                 {"name", string_at(owner, "metadata.name")},
                 {"uid", string_at(owner, "metadata.uid")},
                 {"controller", true},
                 {"blockOwnerDeletion", true}});
  return made;
}

const json::object& controller_of(const json::object& document) {
  static const json::object none;
  for (const auto* x : objects_at(document, "metadata.ownerReferences"))
    if (is_true_at(*x, "controller"))
      return *x;
  return none;
}

} // namespace eventd::actors
