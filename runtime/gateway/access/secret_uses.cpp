// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/secret_uses.hpp"

#include <algorithm>

#include "actors/base/object/metadata.hpp"
#include "actors/kind/core/core.hpp"
#include "actors/kind/rbac/rbac.hpp"
#include "actors/source/kinds.hpp"
#include "storage/model/ascii.hpp"

namespace eventd::runtime::access {

namespace {

bool has_word_secret(std::string_view text) {
  return ascii::lower(text).contains("secret");
}

/// Knative's kinds spell it in many ways, such as `secretKeyRef`, `secretName`
/// and `connectionSecret`. The parser has bounded the depth of the document.
bool names_secret(const boost::json::value& value) {
  if (const auto* list = value.if_array())
    return std::ranges::any_of(*list, names_secret);
  if (!value.is_object())
    return false;
  return std::ranges::any_of(value.get_object(), [](const auto& member) {
    auto key = member.key();
    if (key == "filter" || key == "filters") // Its keys name attributes.
      return false;
    // A RabbitMQ cluster's login is in a Secret with a fixed name. A source of
    // the API server's events may watch Secrets, or use an account's token.
    return has_word_secret(key) || key == "rabbitmqClusterReference"
           || key == "serviceAccountName"
           || (key == "kind" && member.value().is_string()
               && has_word_secret(member.value().get_string()))
           || names_secret(member.value());
  });
}

/// A program runs as eventd's user. The other kinds decide where a program or
/// an engine's client connects, and so who gets its login.
bool runs_or_steers_code(const actors::resource_kind& kind) {
  return kind.role == actors::kind_role::workload
         || &kind == &actors::container_source_kind
         || &kind == &actors::old_container_source_kind
         || &kind == &actors::config_map_kind || kind.name == "JobSink"
         || kind.name == "Service" || kind.name == "SinkBinding";
}

} // namespace

bool may_pass_secret_on(const actors::resource_kind& kind,
                        const boost::json::object& document) {
  auto has_secret = [&](std::string_view path) {
    const auto* part = actors::find_path(document, path);
    return part && names_secret(*part);
  };
  // A role takes effect when the node is secured.
  return kind.group == actors::role_kind.group || runs_or_steers_code(kind)
         || has_secret("spec") || has_secret("metadata.annotations")
         || document.contains("secrets")
         || document.contains("imagePullSecrets");
}

} // namespace eventd::runtime::access
