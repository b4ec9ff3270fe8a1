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
  const auto* owners = find_path(document, "metadata.ownerReferences");
  if (!owners || !owners->is_array())
    return none;
  for (const auto& x : owners->get_array())
    if (x.is_object())
      if (const auto* is = find_path(x.get_object(), "controller");
          is && is->is_bool() && is->get_bool())
        return x.get_object();
  return none;
}

} // namespace eventd::actors
