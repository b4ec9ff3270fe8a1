// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/kube_api/table.hpp"

#include <array>
#include <memory>
#include <string>
#include <string_view>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <catch2/catch_test_macros.hpp>

#include "actors/base/object/document.hpp"
#include "actors/objects/registry/registry.hpp"
#include "storage/model/calendar.hpp"

using namespace eventd;
using namespace eventd::runtime;

namespace {

namespace json = boost::json;

std::string count_data(const json::object& document) {
  return std::to_string(actors::object_at(document, "data").size());
}

constexpr auto thing_columns = std::to_array<actors::column>({
  {"Name", "metadata.name", "Its name."},
  {"Ready", "status.conditions[Ready].status", ""},
  {"Ports", "spec.ports[*].port", "", true},
  {"Data", "", "", false, false, count_data},
  {"Spec", "spec", ""},
  {"Age", "metadata.creationTimestamp", "", false, true},
});

const actors::resource_kind thing_kind{
  .group = "example.com",
  .version = "v1",
  .name = "Thing",
  .plural = "things",
  .about = "A thing.",
  .columns = thing_columns,
  .secret_field = "data",
};

const actors::stored_object thing{
  "things.example.com/prod/a", &thing_kind,
  std::make_shared<const std::string>(
    R"({"metadata":{"name":"a","creationTimestamp":"2026-01-02T03:04:05Z",
       "labels":{"app":"shop"},"managedFields":[{"manager":"kubectl"}],
       "annotations":{"note":"n",
         "kubectl.kubernetes.io/last-applied-configuration":"c2VjcmV0"}},
     "spec":{"ports":[{"port":80},{"port":"https"}]},"data":{"pw":"c2VjcmV0"},
     "status":{"conditions":[{"type":"Other","status":"False"},
                             {"type":"Ready","status":"True"}]}})"),
  7};

json::value table_of(const actors::stored_object& x, row_object object,
                     const list_position& position = {"9", "", 0},
                     bool columns = true) {
  const table_view view{.kind = x.kind,
                        .base_url = "http://localhost:8080",
                        .version = "",
                        .object = object,
                        .now_ms = *parse_rfc3339("2026-01-02T03:09:05Z")};
  std::string out;
  begin_table(out, view, position, columns);
  append_row(out, view, x);
  out += ',';
  append_row(out, view, x);
  end_table(out);
  return json::parse(out);
}

} // namespace

TEST_CASE("a table has the columns of its kind and a row for each object",
          "[api][table]") {
  auto made = table_of(thing, row_object::metadata);
  CHECK(made.at("kind") == "Table");
  CHECK(made.at("metadata") == json::value{{"resourceVersion", "9"}});
  const auto& head = made.at("columnDefinitions").as_array();
  REQUIRE(head.size() == thing_columns.size());
  CHECK(head[0]
        == json::value{{"name", "Name"},
                       {"type", "string"},
                       {"format", "name"},
                       {"description", "Its name."},
                       {"priority", 0}});
  CHECK(head[2].at("priority") == 1);
  REQUIRE(made.at("rows").as_array().size() == 2);
  CHECK(made.at("rows").at(1).at("cells")
        == json::parse(R"(["a","True","80,https","1",null,"5m"])"));
}

TEST_CASE("a page names the next one, and columns are sent once in a watch",
          "[api][table]") {
  auto made = table_of(thing, row_object::none, {"9", "prod/a", 3}, false);
  CHECK(made.at("metadata")
        == json::value{{"resourceVersion", "9"},
                       {"continue", "prod/a"},
                       {"remainingItemCount", 3}});
  CHECK(made.at("columnDefinitions").is_null());
  CHECK(made.at("rows").at(0).at("object").is_null());
}

TEST_CASE("a row has the object's metadata or all of it, and never its secret",
          "[api][table]") {
  auto part = table_of(thing, row_object::metadata).at("rows").at(0);
  CHECK(part.at("object") == json::parse(R"({"kind":"PartialObjectMetadata",
             "apiVersion":"meta.k8s.io/v1",
             "metadata":{"name":"a","creationTimestamp":"2026-01-02T03:04:05Z",
               "labels":{"app":"shop"},"annotations":{"note":"n"},
               "resourceVersion":"7"}})"));
  auto whole = table_of(thing, row_object::whole).at("rows").at(0);
  CHECK(whole.at("object").at("apiVersion") == "example.com/v1");
  CHECK(whole.at("object").at("spec").is_object());
  for (const auto& row : {part, whole})
    CHECK(json::serialize(row).find("c2VjcmV0") == std::string::npos);
}

TEST_CASE("the table of channels shows where to publish", "[api][table]") {
  const auto& log = actors::kind_of(actors::kind_role::log);
  const actors::stored_object channel{log.key("prod", "orders"), &log,
                                      std::make_shared<const std::string>(
                                        R"({"metadata":{"name":"orders"},
          "status":{"address":{"url":"http://in"}}})"),
                                      7};
  auto made = table_of(channel, row_object::none).at("rows").at(0);
  CHECK(json::serialize(made).find("http://localhost:8080/prod/orders")
        != std::string::npos);
}

TEST_CASE("an age is written as kubectl writes it", "[api][table]") {
  constexpr int64_t hour = 3'600;
  constexpr int64_t day = 24 * hour;
  struct row {
    int64_t seconds;
    std::string_view text;
  };
  for (auto [seconds, text] : {
         row{-2, "<invalid>"},
         row{-1, "0s"},
         row{0, "0s"},
         row{119, "119s"},
         row{120, "2m"},
         row{190, "3m10s"},
         row{600, "10m"},
         row{10'799, "179m"},
         row{3 * hour, "3h"},
         row{5 * hour + 61, "5h1m"},
         row{8 * hour + 61, "8h"},
         row{47 * hour, "47h"},
         row{48 * hour, "2d"},
         row{3 * day + 4 * hour, "3d4h"},
         row{8 * day + 4 * hour, "8d"},
         row{729 * day, "729d"},
         row{740 * day, "2y10d"},
         row{8 * 365 * day + 50 * day, "8y"},
       }) {
    INFO(seconds);
    CHECK(age_text(seconds * 1'000) == text);
  }
}
