// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/engine/message.hpp"

#include <catch2/catch_test_macros.hpp>

namespace eventd::runtime::engine {
namespace {

using actors::engine_kind;

event_batch event_of_message(engine_kind kind, std::vector<field> headers,
                             std::string_view body, bool is_channel = true) {
  page_builder page{kind, is_channel};
  page.add({headers, body, {}, "\xff", 0, "/topic"});
  return page.take_events();
}

} // namespace

TEST_CASE("a message of an engine is an event in each of its bindings",
          "[engine]") {
  for (std::string prefix : {"ce_", "ce-", "CE-", "cloudEvents:", ""}) {
    std::string names[]{prefix + "specversion", prefix + "id",
                        prefix + "source", prefix + "type"};
    auto found = event_of_message(
      engine_kind::rabbitmq,
      {{names[0], "1.0"}, {names[1], "7"}, {names[2], "/a"}, {names[3], "b"}},
      "x");
    CHECK(found[0].id() == "7");
    CHECK(found[0].data() == "x");
  }
}

TEST_CASE("a message that is no valid event is the data of a new one",
          "[engine]") {
  const std::vector<field> broken[]{
    {},
    {{"ce_specversion", "1.0"}, {"ce_id", "7"}},
    {{"content-type", "application/cloudevents+json"}},
    {{"content-type", "\xff\n"}, {"\n", "\n"}}};
  for (const auto& headers : broken) {
    auto found = event_of_message(engine_kind::kafka, headers, "{");
    CHECK(found[0].type() == "dev.knative.kafka.event");
    CHECK(found[0].id() == "partition:0/offset:0");
    CHECK(found[0].find("key").value().value == "/w==");
    CHECK(found[0].data() == "{");
  }
}

TEST_CASE("a message becomes the same event, whichever came before it",
          "[engine]") {
  auto with = [](std::string_view id, std::string_view source = "/a",
                 std::string_view type = "text/plain") {
    return std::vector<field>{{"ce-specversion", "1.0"},
                              {"ce-id", id},
                              {"ce-source", source},
                              {"ce-type", "b"},
                              {"content-type", type}};
  };
  const std::vector<field> all[]{with("1"),
                                 with("2", "/b"),
                                 with("%41"),
                                 with(""),
                                 with("\n"),
                                 with("3", ":"),
                                 with("4", "/a", "application/cloudevents"),
                                 {}};
  for (auto kind : {engine_kind::kafka, engine_kind::jetstream})
    for (const auto& first : all)
      for (const auto& second : all) {
        page_builder page{kind, true};
        for (const auto* headers : {&first, &second})
          page.add({*headers, "x", {}, "\xff", 0, "/topic"});
        CHECK(page.take_events()[1].record()
              == event_of_message(kind, second, "x")[0].record());
      }
}

TEST_CASE("other clients of an engine cannot set the position of a source",
          "[engine]") {
  std::vector<field> headers{{"eventd-source", "uid 1"},
                             {"eventd-hops", "3"},
                             {"knative-a", "1\r\nb: 2"}};
  auto in_channel = event_of_message(engine_kind::kafka, headers, "");
  REQUIRE(in_channel[0].headers().size() == 2);
  CHECK(in_channel[0].find_header("eventd-hops").value().value == "3");
  CHECK(in_channel[0].find_header("eventd-lineage"));
  CHECK(event_of_message(engine_kind::kafka, headers, "", false)[0]
          .headers()
          .empty());
}

} // namespace eventd::runtime::engine
