// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/kube_api/openapi_schema.hpp"

#include <catch2/catch_test_macros.hpp>

#include <boost/json/parse.hpp>

namespace eventd::tests {

namespace {

namespace json = boost::json;
using actors::field;
using actors::schema;
using actors::value_type;
using runtime::openapi;
namespace schemas = actors::schemas;

/// Named, because the tests of a folder may be compiled as one.
namespace thing_parts {

constexpr std::string_view words[]{"fast", "slow"};
constexpr schema speed{value_type::text, {}, nullptr, {}, words};
constexpr schema port{value_type::number_or_text};
constexpr field item_fields[]{{"port", &port, "A port.", 0, true}};
constexpr schema item{value_type::object, item_fields};
constexpr schema ports{value_type::list, {}, &item, {}, {}, "port"};
constexpr schema names{value_type::list, {}, &schemas::text, {}, {}, {}, true};
constexpr schema open{
  .type = value_type::object, .fields = item_fields, .is_open = true};
constexpr field fields[]{
  {"speed", &speed, "How fast."},
  {"ports", &ports, "Several."},
  {"names", &names, "A set."},
  {"labels", &schemas::text_map, "Texts."},
  {"free", &schemas::open_object, "Anything."},
  {"open", &open, "Some are known."},
  {"status", &item, "The server's.", 0, false, true},
};
constexpr schema all_fields{value_type::object, fields};

} // namespace thing_parts

json::object property(std::string_view name, openapi form) {
  runtime::api_version at{"x.dev", "v1", {}};
  at.resources.push_back({.plural = "things",
                          .below = "",
                          .singular = "thing",
                          .name = "Thing",
                          .about = "A thing.",
                          .verbs = {},
                          .fields = &thing_parts::all_fields});
  json::object made;
  runtime::add_schemas(made, at, form);
  return made.at("dev.x.v1.Thing").at("properties").at(name).as_object();
}

TEST_CASE("a field is described with its type, and with how it is merged",
          "[runtime][api][openapi]") {
  struct row {
    std::string_view name;
    openapi form;
    std::string_view wanted;
  };
  for (const auto& x : {
         row{"speed", openapi::v3,
             R"({"description": "How fast.", "type": "string",
                 "enum": ["fast", "slow"]})"},
         {"ports", openapi::v2,
          R"({"description": "Several.", "type": "array", "items": {
                "type": "object", "required": ["port"], "properties": {
                  "port": {"description": "A port.", "$ref": "#/definitions/)"
          R"(io.k8s.apimachinery.pkg.util.intstr.IntOrString"}}},
              "x-kubernetes-patch-strategy": "merge",
              "x-kubernetes-patch-merge-key": "port",
              "x-kubernetes-list-type": "map",
              "x-kubernetes-list-map-keys": ["port"]})"},
         {"names", openapi::v3,
          R"({"description": "A set.", "type": "array",
              "items": {"type": "string"}, "x-kubernetes-list-type": "set",
              "x-kubernetes-patch-strategy": "merge"})"},
         {"labels", openapi::v3,
          R"({"description": "Texts.", "type": "object",
              "additionalProperties": {"type": "string"}})"},
         {"free", openapi::v3,
          R"({"description": "Anything.", "type": "object",
              "x-kubernetes-preserve-unknown-fields": true})"},
         {"open", openapi::v2,
          R"({"description": "Some are known.", "type": "object",
              "x-kubernetes-preserve-unknown-fields": true})"},
         {"metadata", openapi::v3,
          R"({"description": "Names, labels and annotations.", "allOf": [
              {"$ref": "#/components/schemas/)"
          R"(io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta"}]})"},
         // Fields that only the server writes are described, but kubectl 1.20
         // must accept any value for them in a manifest.
         {"status", openapi::v3,
          R"({"description": "The server's.", "readOnly": true,
              "type": "object", "required": ["port"], "properties": {
                "port": {"description": "A port.", "allOf": [
                  {"$ref": "#/components/schemas/)"
          R"(io.k8s.apimachinery.pkg.util.intstr.IntOrString"}]}}})"},
         {"status", openapi::v2,
          R"({"description": "The server's.", "readOnly": true,
              "type": "object",
              "x-kubernetes-preserve-unknown-fields": true})"},
       }) {
    INFO(x.name);
    CHECK(property(x.name, x.form) == json::parse(x.wanted).as_object());
  }
}

TEST_CASE("every field of every kind is described", "[runtime][api][openapi]") {
  for (const auto& group : runtime::api_groups())
    for (const auto& at : group.versions) {
      json::object made;
      runtime::add_schemas(made, at, openapi::v3);
      for (const auto& x : at.resources) {
        const auto& properties
          = made.at(runtime::schema_name(at, x)).at("properties").as_object();
        if (x.fields)
          for (const auto& row : x.fields->fields)
            CHECK(properties.at(row.name).at("description")
                  == json::string{row.about});
      }
    }
}

} // namespace

} // namespace eventd::tests
