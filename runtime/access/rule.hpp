// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <string>
#include <vector>

#include "actors/object/document.hpp"
#include "runtime/access/identity.hpp"

namespace eventd::runtime::access {

namespace json = boost::json;

/// One entry in the `rules` of a role. Pure.
struct rule {
  std::vector<std::string> verbs;
  std::vector<std::string> groups = {};
  std::vector<std::string> resources = {};
  std::vector<std::string> names = {}; ///< Empty: all.
  std::vector<std::string> paths = {};

  /// A "*" in the action is matched only by a "*" here.
  bool allows(const action& what) const;
  json::object to_json() const;
};

using rule_list = std::vector<rule>;

/// Those of a Role or ClusterRole.
rule_list rules_in(const json::object& role);

/// The ClusterRoles that need no object, by name.
const std::map<std::string, rule_list>& built_in_roles();

} // namespace eventd::runtime::access
