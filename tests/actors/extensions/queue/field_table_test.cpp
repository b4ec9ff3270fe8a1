// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/queue/field_table.hpp"

#include <boost/json/serialize.hpp>
#include <catch2/catch_test_macros.hpp>

#include "tests/actors/extensions/queue/messages.hpp"

namespace eventd::actors {

using namespace std::string_literals;

TEST_CASE("a table takes each type of field, but none that is cut", "[queue]") {
  for (const auto& [bytes, wanted] : {std::pair{"V"s, "null"},
                                      {"t\1", "true"},
                                      {"b\xff", "-1"},
                                      {"B\xff", "255"},
                                      {"s\xff\xfe", "-2"},
                                      {"u\xff\xfe", "65534"},
                                      {"I\xff\xff\xff\xff", "-1"},
                                      {"i\xff\xff\xff\xff", "4294967295"},
                                      {"l\0\0\0\1\0\0\0\0"s, "4294967296"},
                                      {"L\0\0\0\0\0\0\0\5"s, "5"},
                                      {"T\0\0\0\0\0\0\0\5"s, "5"},
                                      {"f\x40\xa0\0\0"s, "5"},
                                      {"d\x3f\xf8\0\0\0\0\0\0"s, R"("1.5")"},
                                      {"D\1\0\0\0\x0f"s, R"("1.5")"},
                                      {"S\0\0\0\2hi"s, R"("hi")"},
                                      {"x\0\0\0\1\xff"s, R"("base64:/w==")"},
                                      {"A\0\0\0\3Vb\1"s, "[null,1]"},
                                      {"F\0\0\0\3\1kV"s, R"({"k":null})"}}) {
    auto table = "\1n" + bytes;
    CAPTURE(bytes[0]);
    REQUIRE(is_valid_table(table));
    CHECK(json::serialize(table_to_json(table).at("n")) == wanted);
    CHECK(without_field("\1oV" + table, "o") == table);
    for (table.pop_back(); !table.empty(); table.pop_back())
      CHECK_FALSE(is_valid_table(table));
  }
  CHECK_FALSE(is_valid_table("\1n?"));
  CHECK_FALSE(is_valid_table("\1nA\0\0\0\1?"s));
}

TEST_CASE("tables may be nested only up to a limit", "[queue]") {
  std::string table;
  for (size_t depth = 1; depth < limits::table_depth_max; ++depth)
    table = tests::amqp_table({{"n", 'F', table}});
  CHECK(is_valid_table(table));
  CHECK_FALSE(is_valid_table(tests::amqp_table({{"n", 'F', table}})));
}

TEST_CASE("a short string is cut between characters", "[queue]") {
  std::string out;
  put_short(out, std::string(254, 'a') + "ä");
  CHECK(out == '\xfe' + std::string(254, 'a'));
}

} // namespace eventd::actors
