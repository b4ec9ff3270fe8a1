// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/rows.hpp"

#include <boost/json/parse.hpp>
#include <catch2/catch_test_macros.hpp>

using namespace eventd::eventctl;
namespace json = boost::json;

namespace {

auto channel = json::parse(
  R"({"kind":"Channel","metadata":{"name":"orders","namespace":"shop",)"
  R"("creationTimestamp":"1970-01-01T00:00:00Z"},"spec":{},"status":)"
  R"({"address":{"url":"http://x/"},"conditions":[{"type":"Ready",)"
  R"("status":"False","reason":"NameTaken","message":"another has it",)"
  R"("lastTransitionTime":"1970-01-01T00:00:00Z"}]}})");

auto subscription
  = json::parse(R"({"metadata":{"name":"b"},"status":{"eventd":{"lag":7}}})");

} // namespace

TEST_CASE("a channel's row has Knative's columns", "[eventctl][table]") {
  auto text = to_text(rows_of("Channel", {channel}, false, 90'000), false);
  CHECK(text
        == "NAME     URL         AGE   READY   REASON      STORAGE   RETENTION "
           "  EVENTS   SIZE\n"
           "orders   http://x/   90s   False   NameTaken\n");
}

TEST_CASE("all namespaces show the namespace first", "[eventctl][table]") {
  auto rows = rows_of("Channel", {channel}, true, 0);
  CHECK(rows[0].front() == "NAMESPACE");
  CHECK(rows[1].front() == "shop");
}

TEST_CASE("a subscription's row shows its lag, and Unknown without conditions",
          "[eventctl][table]") {
  auto rows = rows_of("Subscription", {subscription}, false, 0);
  CHECK(rows[0]
        == table_row{"NAME", "AGE", "LAG", "READY", "REASON", "FAILED",
                     "DELIVERY", "PENDING", "OLDEST"});
  CHECK(rows[1]
        == table_row{"b", "<unknown>", "7", "Unknown", "", "", "", "", ""});
}

TEST_CASE("a Table has the server's columns, all of them only when asked for",
          "[eventctl][rows]") {
  auto table = json::parse(
    R"({"kind":"Table","columnDefinitions":[{"name":"Name","priority":0},)"
    R"({"name":"Size"},{"name":"Why","priority":1}],"rows":[{"cells":)"
    R"(["a",3,null],"object":{"metadata":{"namespace":"shop"}}}]})");
  kind thing{"a.b/v1", "Thing", "things", "thing"};
  row_reader narrow{thing, {}};
  CHECK(narrow.read(table, 0) == std::vector<table_row>{{"a", "3"}});
  CHECK(narrow.header() == table_row{"NAME", "SIZE"});
  row_reader wide{thing,
                  {.with_namespace = true, .with_kind = true, .wide = true}};
  CHECK(wide.read(table, 0)
        == std::vector<table_row>{{"shop", "thing.a.b/a", "3", ""}});
  CHECK(wide.header() == table_row{"NAMESPACE", "NAME", "SIZE", "WHY"});
  // A watch sends the columns only once.
  auto next = json::parse(
    R"({"kind":"Table","columnDefinitions":null,"rows":[{"cells":["b",4]}]})");
  CHECK(narrow.read(next, 0) == std::vector<table_row>{{"b", "4"}});
}
