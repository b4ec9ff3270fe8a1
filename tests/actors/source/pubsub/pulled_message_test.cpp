// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/pubsub/pulled_message.hpp"

#include <catch2/catch_test_macros.hpp>

namespace eventd::actors {

TEST_CASE("a message becomes the event that Knative makes of it",
          "[source][pubsub]") {
  // As the emulator of Google Cloud answers.
  auto made = read_messages(
    R"({"receivedMessages":[{"ackId":"projects/p/subscriptions/s:1",)"
    R"("message":{)"
    R"("data":"aGk=","attributes":{"a":"b"},"messageId":"1",)"
    R"("publishTime":"2026-12-21T09:52:30.286Z"}},)"
    R"({"ackId":"x","message":{"attributes":{"ce-type":"shop.sold"},)"
    R"("messageId":"2","publishTime":"?"}}]})",
    "//pubsub.googleapis.com/p/topics/t");
  REQUIRE(made.has_value());
  REQUIRE(made->size() == 2);
  const auto& [ack_id, event] = made->at(0);
  CHECK(ack_id == "projects/p/subscriptions/s:1");
  CHECK(event.id == "1");
  CHECK(event.source == "//pubsub.googleapis.com/p/topics/t");
  CHECK(event.type == "google.pubsub.topic.publish");
  CHECK(event.attributes
        == std::vector<std::pair<std::string, std::string>>{
          {"time", "2026-12-21T09:52:30.286Z"},
          {"datacontenttype", "application/json"}});
  CHECK(event.data
        == R"({"ID":"1","Data":"aGk=","Attributes":{"a":"b"},)"
           R"("PublishTime":"2026-12-21T09:52:30.286Z"})");
  const auto& other = made->at(1).event;
  CHECK(other.type == "shop.sold");
  CHECK(other.attributes.size() == 1);
  CHECK(other.data.find(R"("Data":null)") != std::string::npos);
}

TEST_CASE("an answer without messages is not an error", "[source][pubsub]") {
  for (const auto* text : {"", "{}", R"({"receivedMessages":[]})"}) {
    auto made = read_messages(text, "s");
    REQUIRE(made.has_value());
    CHECK(made->empty());
  }
  for (const auto* text : {"[]", "<html>", R"({"receivedMessages":[1]})",
                           R"({"receivedMessages":[{"ackId":"a"}]})"})
    CHECK_FALSE(read_messages(text, "s").has_value());
}

} // namespace eventd::actors
