// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

namespace eventd::tests {

/// Returns the references in `x` that are not in `schemas`, each followed by a
/// space.
inline std::string dead_references(const boost::json::value& x,
                                   std::string_view place,
                                   const boost::json::object& schemas) {
  std::string dead;
  if (const auto* all = x.if_array())
    for (const auto& item : *all)
      dead += dead_references(item, place, schemas);
  if (const auto* all = x.if_object())
    for (const auto& [key, value] : *all) {
      dead += dead_references(value, place, schemas);
      if (key != "$ref")
        continue;
      std::string_view to = value.as_string();
      if (!to.starts_with(place) || !schemas.contains(to.substr(place.size())))
        dead += std::string{to} + ' ';
    }
  return dead;
}

} // namespace eventd::tests
