// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/batches.hpp"

#include "storage/model/try.hpp"
#include <catch2/catch_test_macros.hpp>

using namespace eventd;
using namespace eventd::eventctl;

static result<std::vector<event_group>> groups_in(std::string_view text) {
  return groups_of(EVENTD_TRY(records_of(text)));
}

TEST_CASE("events are found as each tool writes them", "[eventctl][batches]") {
  for (const char* text : {
         "{\"a\":1}\n{\"b\":[2]}\n{\"c\":\"}\"}", // NDJSON
         "\r\n{\"a\":1}\r\n  \r\n{\"b\":[2]}\r\n{\"c\":\"}\"}\r\n\r\n",
         "{\"a\":1},\n{\"b\":[2]},\n{\"c\":\"}\"}\n",
         "[{\"a\":1},{\"b\":[2]},{\"c\":\"}\"}]",
         "[\n{\"a\":1},\n{\"b\":[2]},\n{\"c\":\"}\"},\n]\n",
         "\x1e{\"a\":1}\n\x1e{\"b\":[2]}\n\x1e{\"c\":\"}\"}\n", // jq --seq
         "{\n  \"a\":1\n}\n{\n  \"b\":[2]\n}\n{\n  \"c\":\"}\"\n}\n", // jq
         "{\"a\":1,\"eventdoffset\":\"7\",\"eventdtime\":\"x\"}\n"
         "{\"b\":[2],\"eventdoffset\":\"8\"}{\"c\":\"}\"}", // eventctl read
       }) {
    INFO(text);
    auto x = groups_in(text);
    REQUIRE(x.has_value());
    REQUIRE(x->size() == 1);
    tools::repeat_marker repeats;
    CHECK(request_for(x->front(), &repeats).value().body
          == "[{\"a\":1},{\"b\":[2]},{\"c\":\"}\"}]");
  }
  CHECK(groups_in("")->empty());
  CHECK(groups_in(" \n\n[]")->empty());
}

TEST_CASE("each event knows its line, and a wrong one is refused by it",
          "[eventctl][batches]") {
  auto x = groups_in("\n{\"a\":1}\n\n{\"b\":\n2}\n{\"c\":3}");
  REQUIRE(x.has_value());
  CHECK(x->front().lines == std::vector<size_t>{2, 4, 6});
  struct row {
    const char* text;
    const char* begin;
  };
  for (auto [text, begin] : std::initializer_list<row>{
         {"{}\nid,type\n",
          "line 2, column 1: an event in JSON begins with '{'"},
         {"{}\n\n{\"a\":1\n{\"b\":2}\n",
          "line 4, column 1: the JSON lacks a comma or "
          "closing bracket, in the event that begins in line 3"},
         {"{}\n{\"a\":\"x\n{\"b\":\"y\"}\n", "line 2, column 8: "},
         {"{\"a\":1}}\n", "line 1, column 8: "},
         {"{}\n{\"a\" 1}\n", "line 2, column 6: "},
       }) {
    INFO(text);
    auto refused = groups_in(text);
    REQUIRE_FALSE(refused.has_value());
    CHECK(refused.error() == ec::invalid_event);
    INFO(refused.error().detail);
    CHECK(refused.error().detail.starts_with(begin));
  }
}

TEST_CASE("a group ends at its bound of events and of bytes",
          "[eventctl][batches]") {
  std::string many;
  for (int i = 0; i < 501; ++i)
    many += "{}\n";
  auto x = groups_in(many);
  REQUIRE(x->size() == 2);
  CHECK((*x)[1].lines == std::vector<size_t>{501});
  auto large = "{\"a\":\"" + std::string(600'000, 'x') + "\"}";
  CHECK(groups_in(large + "\n" + large)->size() == 2);
}

TEST_CASE("a refusal of the server's names the line, not the place in a batch",
          "[eventctl][batches]") {
  event_group group{{}, 0, {3, 5, 9}};
  auto x
    = in_file({ec::invalid_event,
               "event [1] of the batch: attribute 'id' is missing", "[1].id"},
              group);
  CHECK(x.detail == "line 5: attribute 'id' is missing");
  CHECK(x.field == "id");
  CHECK(in_file({ec::invalid_event, "event [2] of the batch: x", "[2]"}, group)
          .detail
        == "line 9: x");
  for (auto other : {"", "[3].id", "[x]", "id"})
    CHECK(in_file({ec::invalid_event, "as it was", other}, group).detail
          == "as it was");
}
