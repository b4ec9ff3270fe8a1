// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <string>
#include <vector>

#include "actors/base/object/document.hpp"
#include "runtime/gateway/access/identity.hpp"

namespace eventd::runtime::access {

namespace json = boost::json;

/// One entry in the `rules` of a role. Pure.
struct rule {
  std::vector<std::string> verbs;
  std::vector<std::string> groups = {};
  std::vector<std::string> resources = {};
  std::vector<std::string> names = {}; ///< If empty, it allows all names.
  std::vector<std::string> paths = {};

  /// Only a "*" in the rule matches a "*" in the action.
  bool allows(const action& what) const;
  json::object to_json() const;
};

using rule_list = std::vector<rule>;

/// Returns the rules of a Role or ClusterRole.
rule_list rules_in(const json::object& role);

/// Returns the ClusterRoles that exist without an object, by name.
const std::map<std::string, rule_list>& built_in_roles();

} // namespace eventd::runtime::access
