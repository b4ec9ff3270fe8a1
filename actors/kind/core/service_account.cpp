// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <array>

#include "actors/base/object/schema_types.hpp"
#include "actors/kind/core/core.hpp"

namespace eventd::actors {

namespace {

namespace service_account_parts {

constexpr open_schema reference({
  {"name", &schemas::text, "Name of a Secret.", 3},
});
constexpr schema secrets{value_type::list, {}, &reference, {}, {}, "name"};

constexpr object_schema whole({
  {"secrets", &secrets,
   "The Secrets of the account. Sources that watch a Kubernetes API use the "
   "first one of type kubernetes.io/service-account-token.",
   2},
  {"imagePullSecrets", &secrets,
   "Registry credentials for the images of its Pods, unless their template has "
   "its own.",
   3},
  {"automountServiceAccountToken", &schemas::boolean,
   "Stored, but has no effect.", 4},
});

std::string count_secrets(const json::object& document) {
  return std::to_string(array_at(document, "secrets").size());
}

constexpr auto short_names = std::to_array<std::string_view>({"sa"});
constexpr auto columns = std::to_array<column>({
  name_column,
  {"Secrets", "secrets", "Number of Secrets.", false, false, count_secrets},
  age_column,
});

} // namespace service_account_parts

} // namespace

const resource_kind service_account_kind{
  .group = "",
  .version = "v1",
  .name = "ServiceAccount",
  .plural = "serviceaccounts",
  .about = "An identity for a program that uses eventd.",
  .short_names = service_account_parts::short_names,
  .fields = &service_account_parts::whole,
  .columns = service_account_parts::columns,
};

} // namespace eventd::actors
