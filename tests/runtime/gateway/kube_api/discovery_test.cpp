// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/kube_api/discovery.hpp"

#include <set>
#include <string>

#include <catch2/catch_test_macros.hpp>

#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>

namespace eventd::tests {

namespace {

namespace json = boost::json;

/// What a client learns about each resource, one line for each.
using facts = std::set<std::string>;

void add_fact(facts& to, const json::value& version, const json::value& name,
              const json::value& kind, const json::value& verbs) {
  to.insert(json::serialize(json::array{version, name, kind, verbs}));
}

facts plain_facts() {
  facts made;
  for (const auto& group : runtime::api_groups())
    for (const auto& at : group.versions) {
      auto body = runtime::resources_body(at);
      CHECK(body.at("groupVersion").as_string() == at.name());
      for (const auto& x : body.at("resources").as_array())
        add_fact(made, at.name().c_str(), x.at("name"), x.at("kind"),
                 x.at("verbs"));
    }
  return made;
}

json::value below_name(const json::value& plural, const json::value& below) {
  auto made = plural.as_string();
  made.append("/").append(below.as_string());
  return made;
}

void add_aggregated(facts& to, const std::string& version,
                    const json::value& resource) {
  const auto& plural = resource.at("resource");
  add_fact(to, version.c_str(), plural, resource.at("responseKind").at("kind"),
           resource.at("verbs"));
  if (const auto* below = resource.as_object().if_contains("subresources"))
    for (const auto& x : below->as_array())
      add_fact(to, version.c_str(), below_name(plural, x.at("subresource")),
               x.at("responseKind").at("kind"), x.at("verbs"));
}

facts aggregated_facts(std::string_view form) {
  facts made;
  for (auto core : {true, false}) {
    auto body = runtime::aggregated_body(form, core);
    for (const auto& group : body.at("items").as_array()) {
      std::string name{group.at("metadata").at("name").as_string()};
      CHECK(name.empty() == core);
      for (const auto& x : group.at("versions").as_array())
        for (const auto& resource : x.at("resources").as_array())
          add_aggregated(made,
                         (core ? "" : name + '/')
                           + std::string{x.at("version").as_string()},
                         resource);
    }
  }
  return made;
}

TEST_CASE("all forms of discovery name the same resources, kinds and verbs",
          "[runtime][api][openapi]") {
  CHECK(aggregated_facts("v2") == plain_facts());
  CHECK(aggregated_facts("v2beta1") == plain_facts());
}

TEST_CASE("the list of groups says of each what its own page says",
          "[runtime][api][openapi]") {
  auto body = runtime::groups_body();
  auto row = body.at("groups").as_array().begin();
  for (const auto& group : runtime::api_groups()) {
    if (group.name.empty())
      continue; // The core group is at /api.
    auto page = runtime::group_body(group);
    for (const auto& [key, value] : row->as_object())
      CHECK(page.at(key) == value);
    CHECK(row->at("preferredVersion") == row->at("versions").at(0));
    ++row;
  }
  CHECK(row == body.at("groups").as_array().end());
}

} // namespace

} // namespace eventd::tests
