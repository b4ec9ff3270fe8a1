// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/rancher/bus_event.hpp"

#include <catch2/catch_test_macros.hpp>

#include "runtime/base/cloudevents/cloudevents.hpp"

namespace eventd::runtime::rancher {

TEST_CASE("a Rancher event comes out of the log as it went in", "[rancher]") {
  auto x = read_event(R"({"id": "1", "name": "a", "resourceId": "b/c",
    "time": 1700000000001, "previousIds": ["0"], "links": null,
    "transitioningMessage": "two\nlines", "transitioningProgress": 0,
    "data": {"n": 1.10, "big": 123456789012345678901234567890}})");
  REQUIRE(x.has_value());
  auto text = cloud_event_of(*x, "a");
  auto stored
    = cloudevents::parse_request(cloudevents::json_mode_of(text), text, {1, 8});
  CHECK(frame_of(event_of(stored.value()[0])) == frame_of(*x));
}

TEST_CASE("a Rancher event that a client could not read is refused",
          "[rancher]") {
  for (const auto* bad :
       {"", "[]", "{}{}", R"({"name":1})", R"({"time":"1"})", R"({"time":-1})",
        R"({"time":999999999999999})", R"({"data":[]})",
        R"({"previousIds":[1]})", R"({"transitioningProgress":0.5})"})
    CHECK_FALSE(read_event(bad).has_value());
  CHECK(read_event(R"({"previousIds":[],"data":null,"x":1})").has_value());
}

TEST_CASE("a Rancher reply is an answer, progress or a failure", "[rancher]") {
  bus_event x;
  x.internal_message = "why";
  auto answer
    = [&] { return std::get<actors::group_verb::answer>(answer_of(x, "t")); };
  CHECK(answer().status == 200);
  CHECK(answer().body.bytes == "{}");
  x.transitioning = "yes";
  CHECK(
    std::holds_alternative<actors::group_verb::progress>(answer_of(x, "t")));
  x.transitioning = "error";
  CHECK(answer().status == 422);
  CHECK(answer().body.bytes == R"({"message":"why"})");
}

} // namespace eventd::runtime::rancher
