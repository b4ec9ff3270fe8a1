// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <array>

#include "actors/base/object/schema_types.hpp"
#include "actors/kind/core/core.hpp"
#include "storage/model/base64.hpp"

namespace eventd::actors {

namespace {

namespace secret_parts {

constexpr object_schema whole({
  {"data", &schemas::bytes_map, "The entries, with their values in base64.", 2},
  {"stringData", &schemas::text_map,
   "Entries with their values as plain strings. The server encodes them, and "
   "moves them to data.",
   4},
  {"type", &schemas::text,
   "What the Secret is for. The default is Opaque. It cannot be changed.", 3},
  {"immutable", &schemas::boolean,
   "If true, the entries cannot be changed, and this field cannot be unset.",
   5},
});

constexpr auto columns = std::to_array<column>({
  name_column,
  {"Type", "type", "What the Secret is for."},
  {"Data", "data", "Number of entries.", false, false, count_entries},
  age_column,
});

} // namespace secret_parts

void complete_secret(json::object& given) {
  auto& type = given["type"];
  if (type.is_null() || type == "")
    type = "Opaque";
  const auto* plain = given.if_contains("stringData");
  if (plain && plain->is_object()) {
    auto data = object_at(given, "data");
    for (const auto& [key, value] : plain->get_object()) {
      if (!value.is_string())
        return; // The schema check will refuse it.
      data[key] = to_base64(value.get_string());
    }
    given["data"] = std::move(data);
    given.erase("stringData");
  }
  // Manifests may break long lines. Join them, so that readers need not.
  if (auto* data = given.if_contains("data"); data && data->is_object())
    for (auto& entry : data->get_object())
      if (auto* text = entry.value().if_string())
        text->erase(
          std::remove_if(text->begin(), text->end(),
                         [](char c) { return c == '\n' || c == '\r'; }),
          text->end());
}

result<void> admit_secret(const json::object& given,
                          const json::object* current) {
  if (current && string_at(*current, "type") != string_at(given, "type"))
    return failure{ec::immutable_field, "type: cannot be changed", "type"};
  return admit_entries(given, current, {"data"});
}

} // namespace

const resource_kind secret_kind{
  .group = "",
  .version = "v1",
  .name = "Secret",
  .plural = "secrets",
  .about
  = "Holds passwords, tokens and keys, which other objects can refer to.",
  .fields = &secret_parts::whole,
  .columns = secret_parts::columns,
  .secret_field = "data",
  .admit = admit_secret,
  .complete = complete_secret,
};

} // namespace eventd::actors
