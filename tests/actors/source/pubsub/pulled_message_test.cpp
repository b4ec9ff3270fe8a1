// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/pubsub/pulled_message.hpp"

#include <vector>

#include <catch2/catch_test_macros.hpp>

namespace eventd::actors {

namespace {

std::vector<pulled_message> messages_in(std::string_view answer,
                                        const std::string& source) {
  auto reader = pull_answer_parser();
  reader.add(answer);
  std::vector<pulled_message> made;
  for (const auto& x : reader.items())
    made.push_back(read_message(x, source));
  return made;
}

} // namespace

TEST_CASE("a message becomes the event that Knative makes of it",
          "[source][pubsub]") {
  // This is how the emulator of Google Cloud answers.
  auto made = messages_in(
    R"({"receivedMessages":[{"ackId":"projects/p/subscriptions/s:1",)"
    R"("message":{)"
    R"("data":"aGk=","attributes":{"a":"b"},"messageId":"1",)"
    R"("publishTime":"2026-12-21T09:52:30.286Z"}},)"
    R"({"ackId":"x","message":{"attributes":{"ce-type":"shop.sold"},)"
    R"("messageId":"2","publishTime":"?"}}]})",
    "//pubsub.googleapis.com/p/topics/t");
  REQUIRE(made.size() == 2);
  const auto& event = made.at(0).event;
  CHECK(made.at(0).ack_id == "projects/p/subscriptions/s:1");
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
  const auto& other = made.at(1).event;
  CHECK(other.type == "shop.sold");
  CHECK(other.attributes.size() == 1);
  CHECK(other.data.find(R"("Data":null)") != std::string::npos);
}

TEST_CASE("a message that cannot be read says why, and can be acknowledged",
          "[source][pubsub]") {
  auto made
    = messages_in(R"({"receivedMessages":[{"ackId":"a"},)"
                  R"({"ackId":"b","message":{"data":oops,"messageId":"2"}}]})",
                  "s");
  REQUIRE(made.size() == 2);
  CHECK(made[0].problem == "a message was skipped: it has no usable messageId");
  CHECK(made[1].problem == "the message 2 was skipped: it is not valid JSON");
  CHECK(made[1].ack_id == "b");
}

} // namespace eventd::actors
