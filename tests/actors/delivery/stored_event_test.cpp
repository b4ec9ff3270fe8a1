// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/delivery/stored_event.hpp"

#include <catch2/catch_test_macros.hpp>

#include "actors/channel/lineage.hpp"
#include "tests/fixtures/test_events.hpp"

namespace eventd::actors {

TEST_CASE("a dead letter is stored with its newest reason", "[delivery]") {
  delivery_request request;
  request.event = tests::one_event("e1", "data", "key");
  for (int32_t code : {404, 503}) {
    request.leg = delivery_leg::dead_letter;
    request.error = error_extensions{"http://sub/", code, ""};
    request.event = event_to_store(request).value();
    // It keeps the reason when a subscription passes it on.
    request.leg = delivery_leg::subscriber;
    request.event = event_to_store(request).value();
    REQUIRE(request.event.size() == 1);
    auto event = request.event[0];
    CHECK(event.find("knativeerrorcode")->value == std::to_string(code));
    CHECK(event.find("knativeerrordest")->value == "http://sub/");
    CHECK(event.find("partitionkey")->value == "key");
    CHECK(event.id() == "e1");
    CHECK(event.data() == "data");
  }
}

TEST_CASE("a chain of replies has an end", "[delivery]") {
  delivery_request request;
  request.event = tests::one_event("reply");
  request.leg = delivery_leg::reply;
  for (auto replies : {replies_max, replies_max + 1}) {
    lineage way;
    way.replies = replies;
    request.headers = {{std::string{lineage_header}, way.text()}};
    CHECK(event_to_store(request, "prod/orders").has_value()
          == (replies == replies_max));
  }
}

} // namespace eventd::actors
