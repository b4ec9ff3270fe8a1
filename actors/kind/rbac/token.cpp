// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/rbac/token.hpp"

#include <array>

#include "actors/base/object/document.hpp"
#include "actors/kind/shapes.hpp"

namespace eventd::actors {

namespace {

namespace token_parts {

constexpr object_schema spec({
  {"serviceAccount", &schemas::text, "The account that the token is for."},
  {"issuedTo", &schemas::text, "The user who has asked for the token."},
  {"expiresAt", &schemas::time, "When the token expires."},
});

constexpr object_schema whole({{"spec", &spec, "What is known of the token."}});

constexpr auto columns = std::to_array<column>({
  name_column,
  {"Account", "spec.serviceAccount", "The ServiceAccount."},
  {"Issued to", "spec.issuedTo", "The user who has asked for it."},
  {"Expires", "spec.expiresAt", "When it expires."},
  age_column,
});

result<void> admit(const json::object& given, const json::object* current) {
  if (current && object_at(given, "spec") != object_at(*current, "spec"))
    return failure{ec::immutable_field,
                   "spec only describes the token, and cannot be changed; to "
                   "revoke the token, delete this object",
                   "spec"};
  return {};
}

} // namespace token_parts

} // namespace

const resource_kind token_kind{
  .group = "eventd.dev",
  .version = "v1",
  .name = "Token",
  .plural = "tokens",
  .about = "A token that eventd has issued. Deleting it revokes that token.",
  .since = feature::v0_15,
  .fields = &token_parts::whole,
  .columns = token_parts::columns,
  .admit = token_parts::admit,
};

} // namespace eventd::actors
