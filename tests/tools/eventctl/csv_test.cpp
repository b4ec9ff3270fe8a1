// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/csv.hpp"

#include <catch2/catch_test_macros.hpp>

using eventd::eventctl::read_csv;

TEST_CASE("a sheet gives the same records however it was saved",
          "[eventctl][csv]") {
  for (const auto* text :
       {"No,Name\n007,\"A \"\"B\"\"; c\"\n",
        "No;Name\r\n007;\"A \"\"B\"\"; c\"",
        "\"No\"\t\"Name\"\n007\t\"A \"\"B\"\"; c\"\n",
        "sep=|\r\nNo|Name\r\n007|\"A \"\"B\"\"; c\"\r\n",
        "\n No ; Name ;;\n;;;\n007;\"A \"\"B\"\"; c\";;\n\n;;;\n"}) {
    INFO(text);
    auto records = read_csv(text);
    REQUIRE(records.has_value());
    REQUIRE(records->size() == 1);
    CHECK(records->front().json == R"({"No":"007","Name":"A \"B\"; c"})");
  }
}

TEST_CASE("a CSV value keeps its spaces and line breaks, and its row its line",
          "[eventctl][csv]") {
  auto records = read_csv("a,2024\r\n\"x\ny\", z \r\n\r\n1,\r\n").value();
  REQUIRE(records.size() == 2);
  CHECK(records[0].json == R"({"a":"x\ny","2024":" z "})");
  CHECK(records[1].json == R"({"a":"1","2024":""})");
  CHECK(records[1].line == 5);
}

TEST_CASE("unclear CSV is refused with its line", "[eventctl][csv]") {
  for (auto [text, why] :
       {std::pair{"a,a\n1,2", "line 1: two columns are called 'a'"},
        {"a,,b\n1,2,3", "line 2: column 2 has a value, but no name"},
        {"a,b\n1,2,3", "line 2: column 3 has a value, but no name"},
        {"a,b\n1,2\n3", "line 3: the row ends before the column 'b'"},
        {"Ann,12.5\nBob,7", "line 1: '12.5' looks like a value"},
        {"a;b,c\n1;2,5", "line 1: it is unclear what separates"},
        {"a,b\n1,5\" disk", "line 2: a quote is out of place"},
        {"a,b\n1,\"open\n2,3\n", "line 2: a quote is not closed"}}) {
    INFO(text);
    auto records = read_csv(text);
    REQUIRE(records.has_error());
    CHECK(records.error().detail.starts_with(why));
  }
  CHECK(read_csv("a;b,c\n1;2,5", ';')->front().json
        == R"({"a":"1","b,c":"2,5"})");
}
