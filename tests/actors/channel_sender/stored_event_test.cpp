// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel_sender/stored_event.hpp"

#include <catch2/catch_test_macros.hpp>

#include "actors/channel/fingerprint.hpp"
#include "actors/channel/lineage.hpp"
#include "actors/source/event_text.hpp"
#include "actors/subscription/inheritance.hpp"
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

TEST_CASE("a digest tells two messages with one id apart on all their ways",
          "[delivery]") {
  auto stored_after = [](std::string_view way, uint64_t digest) {
    source_event made{"e1", "/queue", "plain"};
    made.digest = digest;
    delivery_request request;
    request.event = to_batch({&made, 1}, {}, "");
    if (way == "source")
      return fingerprint_of(request.event[0]);
    if (way.starts_with("dead letter")) {
      request.leg = delivery_leg::dead_letter;
      request.error = error_extensions{"http://sub/", 400, ""};
    }
    if (way != "dead letter of a source")
      request.headers = {lineage_after({}, {}, {}, request.event[0])};
    if (way.starts_with("reply ")) {
      delivery_outcome answer;
      answer.reply = tests::one_event(std::string{way.substr(6)});
      reply_marker{}.mark("uid", request.headers, answer);
      if (!keeps_identity(answer.reply[0], request.event[0]))
        add_cause(answer.headers, request.event[0]);
      request.leg = delivery_leg::reply;
      request.event = answer.reply;
      request.headers = answer.headers;
    }
    return fingerprint_of(event_to_store(request, "a/brokers/b").value()[0]);
  };
  for (const auto* way : {"source", "subscription", "dead letter",
                          "dead letter of a source", "reply e1", "reply own"}) {
    CAPTURE(way);
    CHECK(stored_after(way, 1) == stored_after(way, 1));
    CHECK(stored_after(way, 1) != stored_after(way, 2));
  }
  CHECK(lineage{1, 2, 3, 4, {5}, 0xab}.text() == "1.ab 2 3 4 5");
}

TEST_CASE("two dead letters of one event stay apart when they fail again",
          "[delivery]") {
  auto failed_twice = [](const char* first) {
    delivery_request request;
    request.event = tests::one_event("e1");
    request.leg = delivery_leg::dead_letter;
    for (const auto* url : {first, "http://last/"}) {
      request.error = error_extensions{url, 400, ""};
      request.event = event_to_store(request).value();
    }
    return fingerprint_of(request.event[0]);
  };
  CHECK(failed_twice("http://a/") == failed_twice("http://a/"));
  CHECK(failed_twice("http://a/") != failed_twice("http://b/"));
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
