// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>

#include "actors/base/object/schema.hpp"

/// A schema with every type of field, for the tests of patches.
namespace eventd::tests {

inline constexpr auto port_fields = std::to_array<actors::field>({
  {"port", &actors::schemas::integer, ""},
  {"name", &actors::schemas::text, ""},
});
inline constexpr actors::schema port{actors::value_type::object, port_fields};
inline constexpr actors::schema ports{
  actors::value_type::list, {}, &port, {}, {}, "port"};
inline constexpr actors::schema text_set{
  actors::value_type::list, {}, &actors::schemas::text, {}, {}, {}, true};

inline constexpr auto shape_fields = std::to_array<actors::field>({
  {"ports", &ports, ""},
  {"tags", &text_set, ""},
  {"steps", &actors::schemas::texts, ""},
  {"labels", &actors::schemas::text_map, ""},
  {"size", &actors::schemas::integer, ""},
});
inline constexpr actors::schema shape{actors::value_type::object, shape_fields};

} // namespace eventd::tests
