// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/kube_api/selector.hpp"

#include <array>
#include <memory>
#include <string>
#include <string_view>

#include <catch2/catch_test_macros.hpp>

using namespace eventd;
using namespace eventd::runtime;

namespace {

/// Fields like those of an Event.
namespace event {

using actors::field;
using actors::schema;
using actors::value_type;

constexpr auto object_fields
  = std::to_array<field>({{"name", &actors::schemas::text, ""}});
constexpr schema object{value_type::object, object_fields};
constexpr auto fields = std::to_array<field>({
  {"involvedObject", &object, ""},
  {"reason", &actors::schemas::text, ""},
  {"count", &actors::schemas::integer, ""},
  {"data", &actors::schemas::bytes_map, ""},
});
constexpr schema all{value_type::object, fields};

} // namespace event

const actors::stored_object started{
  "events./prod/orders.1", nullptr,
  std::make_shared<const std::string>(
    R"({"metadata":{"labels":{"app":"shop","example.com/team":"red","none":""}},
        "involvedObject":{"name":"orders"},"reason":"a,b","count":2})"),
  7};

result<bool> selects(std::string_view labels, std::string_view fields) {
  auto made = selector::parse(labels, fields, event::all);
  if (!made)
    return made.error();
  return made->matches(started);
}

} // namespace

TEST_CASE("a label selector selects what Kubernetes selects",
          "[api][selector]") {
  struct row {
    std::string_view text;
    bool is_selected;
  };
  for (auto [text, is_selected] : {
         row{"", true},
         row{"app=shop", true},
         row{"app=web", false},
         row{" app == shop , example.com/team = red ", true},
         row{"app=shop,example.com/team=blue", false},
         row{"app!=web", true},
         row{"app!=shop", false},
         row{"other!=web", true}, // It also selects objects without the label.
         row{"app in (web, shop)", true},
         row{"app in (web)", false},
         row{"other in (web)", false},
         row{"app notin (web)", true},
         row{"app notin (web,shop)", false},
         row{"other notin (web)", true},
         row{"app", true},
         row{"other", false},
         row{"!other", true},
         row{"! app", false},
         row{"none=", true},
         row{"in in (web),app", false},
       }) {
    INFO(text);
    auto answer = selects(text, "");
    REQUIRE(answer.has_value());
    CHECK(*answer == is_selected);
  }
}

TEST_CASE("a field selector selects by name, namespace and single values",
          "[api][selector]") {
  struct row {
    std::string_view text;
    bool is_selected;
  };
  for (auto [text, is_selected] : {
         row{"metadata.name=orders.1", true},
         row{"metadata.name==orders.2", false},
         row{"metadata.name!=orders.2,metadata.namespace=prod", true},
         row{"metadata.namespace!=prod", false},
         row{"involvedObject.name=orders", true},
         row{"involvedObject.name!=orders", false},
         row{"reason=a\\,b", true},
         row{"count=2", true},
         row{"count=3", false},
       }) {
    INFO(text);
    auto answer = selects("", text);
    REQUIRE(answer.has_value());
    CHECK(*answer == is_selected);
  }
}

TEST_CASE("a selector that cannot be read is refused, and never selects all",
          "[api][selector]") {
  struct row {
    std::string_view labels;
    std::string_view fields;
  };
  for (auto [labels, fields] : {
         row{",app=shop", ""},
         row{"app=shop,", ""},
         row{"app=shop tier=web", ""},
         row{"=shop", ""},
         row{"app>5", ""},
         row{"app in web", ""},
         row{"app in (web", ""},
         row{"!app=shop", ""},
         row{"", "metadata.name"},
         row{"", "metadata.uid=1"},
         row{"", "involvedObject=orders"},
         row{"", "nothing=1"},
         row{"", "data.password=c2VjcmV0"},
       }) {
    INFO(labels << " / " << fields);
    auto answer = selects(labels, fields);
    REQUIRE(!answer.has_value());
    CHECK(answer.error() == ec::invalid_request);
    CHECK(answer.error().field
          == (labels.empty() ? "fieldSelector" : "labelSelector"));
  }
  CHECK(selects("", "nothing=1").error().detail
        == "field label not supported: nothing");
}

TEST_CASE("a selector that needs only the name reads no document",
          "[api][selector]") {
  const actors::stored_object unreadable{
    "channels./prod/orders", nullptr,
    std::make_shared<const std::string>("not JSON"), 7};
  auto made = selector::parse("", "metadata.name=orders", event::all);
  REQUIRE(made.has_value());
  CHECK(made->matches(unreadable));
  CHECK(made->name() == "orders");
  auto another = selector::parse("app", "metadata.name!=orders", event::all);
  REQUIRE(another.has_value());
  CHECK(!another->matches(unreadable));
  CHECK(another->name().empty());
  CHECK(!another->selects_all());
  CHECK(selector{}.selects_all());
}
