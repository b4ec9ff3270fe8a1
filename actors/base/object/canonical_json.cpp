// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/object/canonical_json.hpp"

#include <algorithm>
#include <vector>

#include <boost/json/serialize.hpp>

namespace eventd::actors {

std::string canonical_json(const json::value& given) {
  if (given.is_primitive())
    return json::serialize(given);
  std::vector<std::string> parts;
  if (given.is_array()) {
    for (const auto& item : given.get_array())
      parts.push_back(canonical_json(item));
  } else {
    for (const auto& [name, value] : given.get_object())
      parts.push_back(json::serialize(name) + ':' + canonical_json(value));
    std::ranges::sort(parts);
  }
  std::string text;
  for (const auto& part : parts)
    text.append(text.empty() ? "" : ",").append(part);
  return given.is_array() ? '[' + text + ']' : '{' + text + '}';
}

} // namespace eventd::actors
