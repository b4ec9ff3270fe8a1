// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/kind/kind.hpp"

/// Fills in what Knative's webhook fills in, and what the operator has set in
/// the ConfigMaps `config-br-defaults` and `default-ch-webhook`. Only a new
/// object gets defaults. It then keeps them, so that its manifest still applies
/// after the ConfigMaps have changed. Pure.
namespace eventd::actors {

class object_table;

/// Where the operator's defaults come from.
struct default_source {
  const object_table& table;
  std::function<result<json::value>(std::string_view)> parse_yaml;
};

/// Fills in the defaults of a new object. If the operator's defaults would make
/// it invalid, it gets only Knative's own, and a warning.
/// @returns a document that has nothing but the fields that were filled in
json::object fill_defaults(const resource_kind& kind, json::object& given,
                           const default_source& from,
                           std::vector<std::string>& warnings);

/// Gives the next version of an object the defaults that `old` has got, unless
/// it has values of its own there.
void keep_defaults(const resource_kind& kind, json::object& given,
                   const json::object& old);

/// If the ConfigMap is one with defaults, returns why they have no effect.
std::vector<std::string> check_defaults(const json::object& config_map,
                                        const default_source& from);

} // namespace eventd::actors
