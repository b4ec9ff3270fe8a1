// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/object/patch/managers.hpp"

#include <string>
#include <utility>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <catch2/catch_test_macros.hpp>

#include "storage/model/calendar.hpp"
#include "tests/actors/base/object/patch/shape.hpp"

namespace eventd::actors {

namespace {

namespace json = boost::json;

/// An object that several users change.
class managed_object {
public:
  /// A user replaces the whole object.
  void update(const std::string& who, const char* becomes) {
    auto next = json::parse(becomes);
    managers.update(user(who, false), compare(tests::shape, document, next));
    document = next;
  }

  /// A user applies this manifest. Returns the error, or an empty text.
  std::string apply(const std::string& who, const char* wanted,
                    bool force = false, const char* free = "{}") {
    auto before = managers;
    auto made = managers.apply(
      user(who, true), tests::shape, document, json::parse(wanted),
      fields_of(tests::shape, json::parse(free)), force);
    if (!made) {
      CHECK(made.error() == ec::conflict);
      CHECK(managers.write() == before.write());
      return made.error().detail;
    }
    document = *made;
    return "";
  }

  bool is(const char* expected) const {
    UNSCOPED_INFO(json::serialize(document));
    return document == json::parse(expected);
  }

  /// Returns the fields of one user as text: ".size .tags[=\"a\"]".
  std::string of(const std::string& who) const {
    std::string made;
    for (const auto& x : managers.write())
      if (x.at("manager").as_string() == who)
        for (const auto& path : paths_of(*from_fields_v1(x.at("fieldsV1"))))
          made += (made.empty() ? "" : " ") + path;
    return made;
  }

  field_managers managers;
  json::value document = json::object{};

private:
  field_manager user(const std::string& name, bool applies) {
    return {name, applies, "", "v1", format_time(now_ms_ += 1'000)};
  }

  int64_t now_ms_ = 0;
};

} // namespace

TEST_CASE("two managers that apply different fields do not disturb each other",
          "[patch][managers]") {
  managed_object x;
  CHECK(x.apply("ann", R"({"size": 1, "ports": [{"port": 80}]})") == "");
  CHECK(x.apply("bob", R"({"tags": ["b"], "ports": [{"port": 81}]})") == "");
  CHECK(x.is(R"({"size": 1, "tags": ["b"],
                 "ports": [{"port": 80}, {"port": 81}]})"));
  CHECK(x.of("ann") == ".ports[port=80] .ports[port=80].port .size");
  // The fields that ann leaves out are removed, but bob's stay.
  CHECK(x.apply("ann", R"({"size": 2})") == "");
  CHECK(x.is(R"({"size": 2, "tags": ["b"], "ports": [{"port": 81}]})"));
  CHECK(x.apply("ann", "{}") == "");
  CHECK(x.is(R"({"tags": ["b"], "ports": [{"port": 81}]})"));
  CHECK(x.of("ann") == "");
}

TEST_CASE("a field of somebody else is a conflict, until it is forced",
          "[patch][managers]") {
  managed_object x;
  x.apply("ann", R"({"size": 1, "labels": {"a": "x"}})");
  CHECK(x.apply("bob", R"({"size": 2})")
        == "Apply failed with 1 conflict: conflict with \"ann\": .size");
  CHECK(x.is(R"({"size": 1, "labels": {"a": "x"}})"));
  CHECK(x.apply("bob", R"({"size": 2, "labels": {"a": "y"}})")
        == "Apply failed with 2 conflicts: conflicts with \"ann\":\n"
           "- .labels.a\n- .size");
  CHECK(x.apply("bob", R"({"size": 2})", true) == "");
  CHECK(x.is(R"({"size": 2, "labels": {"a": "x"}})"));
  CHECK(x.of("ann") == ".labels.a");
  CHECK(x.of("bob") == ".size");
  CHECK(x.apply("ann", R"({"size": 1})")
        == "Apply failed with 1 conflict: conflict with \"bob\": .size");
}

TEST_CASE("a conflict names some of the fields, and counts the others",
          "[patch][managers]") {
  auto labels = [](const char* value) {
    json::object made;
    for (int i = 0; i < 1'000; ++i)
      made["l" + std::to_string(i)] = value;
    return json::serialize(json::object{{"labels", std::move(made)}});
  };
  managed_object x;
  x.apply("ann", labels("a").c_str());
  auto refused = x.apply("bob", labels("b").c_str());
  CHECK(refused.starts_with("Apply failed with 1000 conflicts: "));
  CHECK(refused.ends_with("\nand 950 more"));
  CHECK(refused.size() < 2'000);
}

TEST_CASE("a shared field is removed when both managers have given it up",
          "[patch][managers]") {
  managed_object x;
  x.apply("ann", R"({"size": 1, "tags": ["a"]})");
  CHECK(x.apply("bob", R"({"size": 1})") == "");
  x.apply("ann", R"({"tags": ["a"]})");
  CHECK(x.is(R"({"size": 1, "tags": ["a"]})"));
  x.apply("bob", "{}");
  CHECK(x.is(R"({"tags": ["a"]})"));
}

TEST_CASE("a manager that updates a field owns it from then on",
          "[patch][managers]") {
  managed_object x;
  x.apply("ann", R"({"size": 1, "labels": {"a": "x"}})");
  x.update("edit", R"({"size": 3, "labels": {"a": "x", "b": "y"}})");
  CHECK(x.of("ann") == ".labels.a");
  CHECK(x.of("edit") == ".labels.b .size");
  CHECK(x.apply("ann", R"({"size": 1, "labels": {"a": "x"}})")
        == "Apply failed with 1 conflict: conflict with \"edit\" using v1 at "
           "1970-01-01T00:00:02Z: .size");
  // The size stays, because the other user owns it. ann's label is removed.
  CHECK(x.apply("ann", "{}") == "");
  CHECK(x.is(R"({"size": 3, "labels": {"b": "y"}})"));
  x.update("edit", R"({"size": 3})");
  CHECK(x.of("edit") == ".size");
}

TEST_CASE("the same manager can apply and update", "[patch][managers]") {
  managed_object x;
  x.apply("ann", R"({"size": 1})");
  x.update("ann", R"({"size": 2})");
  CHECK(x.apply("ann", R"({"size": 1})").starts_with("Apply failed"));
  CHECK(x.apply("ann", R"({"size": 1})", false, R"({"size": 2})") == "");
  CHECK(x.managers.write().size() == 1);
}

TEST_CASE("applying the same manifest again changes nothing, not even a time",
          "[patch][managers]") {
  managed_object x;
  x.apply("ann", R"({"size": 1})");
  auto before = x.managers.write();
  x.apply("ann", R"({"size": 1})");
  CHECK(x.managers.write() == before);
  CHECK(field_managers::read(before)->write() == before);
  CHECK(before
        == json::parse(R"([{"manager": "ann", "operation": "Apply",
             "apiVersion": "v1", "time": "1970-01-01T00:00:01Z",
             "fieldsType": "FieldsV1", "fieldsV1": {"f:size": {}}}])")
             .as_array());
}

TEST_CASE("the number of managers is bounded", "[patch][managers]") {
  managed_object x;
  x.apply("ann", R"({"size": 0})");
  json::object labels;
  for (int i = 0; i < 100; ++i) {
    labels["l" + std::to_string(i)] = "x";
    auto next = json::serialize(json::object{{"size", 0}, {"labels", labels}});
    x.update("user-" + std::to_string(i), next.c_str());
  }
  CHECK(x.managers.write().size() == field_managers::count_max);
  CHECK(x.of("ann") == ".size");
  CHECK(x.of("user-99") == ".labels.l99");
  CHECK(x.of("ancient-changes").starts_with(".labels.l0 .labels.l1 "));

  managed_object y;
  for (size_t i = 0; i < field_managers::count_max; ++i)
    CHECK(y.apply("user-" + std::to_string(i), R"({"size": 0})") == "");
  auto more = y.managers.apply({"more", true}, tests::shape, y.document,
                               json::parse(R"({"size": 0})"), {}, false);
  REQUIRE(more.has_error());
  CHECK(more.error() == ec::invalid_request);
  CHECK(y.apply("user-0", "{}") == "");
}

TEST_CASE("a malformed list of managers is refused", "[patch][managers]") {
  for (auto text :
       {"{}", "[1]", "[{}]", R"([{"manager": "a", "operation": "Apply"}])",
        R"([{"manager": "a", "operation": "Own", "fieldsV1": {}}])",
        R"([{"manager": "a", "operation": "Apply", "fieldsV1": {"x": {}}}])"}) {
    INFO(text);
    CHECK_FALSE(field_managers::read(json::parse(text)).has_value());
  }
  CHECK(field_managers::read(json::parse("[]"))->empty());
}

} // namespace eventd::actors
