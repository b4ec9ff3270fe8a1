// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "tests/actors/kind/manifests.hpp"

/// Tables of what a kind accepts and refuses.
namespace eventd::tests {

/// Returns an object `prod/shop` of any kind, with these top-level `members`.
inline boost::json::object object_of(const actors::resource_kind& kind,
                                     std::string_view members = "",
                                     std::string_view annotations = "{}") {
  auto made = document('{' + std::string{members} + '}');
  made["apiVersion"] = kind.api_version();
  made["kind"] = kind.name;
  boost::json::object meta{{"name", "shop"},
                           {"annotations", document(annotations)}};
  if (kind.is_namespaced)
    meta["namespace"] = "prod";
  made["metadata"] = std::move(meta);
  return made;
}

/// Completes and checks a manifest, as the store does before it stores one.
inline result<void> admitted(const actors::resource_kind& kind,
                             boost::json::object given,
                             const boost::json::object* current = nullptr) {
  if (kind.complete)
    kind.complete(given);
  return actors::admit(kind, given, current);
}

inline void check_accepted(const actors::resource_kind& kind,
                           const std::vector<const char*>& table) {
  for (const auto* members : table) {
    INFO(kind.name << ": " << members);
    auto answer = admitted(kind, object_of(kind, members));
    INFO((answer ? std::string{} : answer.error().detail));
    CHECK(answer.has_value());
  }
}

struct refused_members {
  const char* members;
  const char* field;
};

inline void check_refused(const actors::resource_kind& kind,
                          const std::vector<refused_members>& table) {
  for (const auto& [members, field] : table) {
    INFO(kind.name << ": " << members);
    check_refused(admitted(kind, object_of(kind, members)),
                  ec::invalid_resource, field);
  }
}

} // namespace eventd::tests
