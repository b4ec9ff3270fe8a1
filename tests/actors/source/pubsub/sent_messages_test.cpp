// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/pubsub/sent_messages.hpp"

#include <catch2/catch_test_macros.hpp>

namespace eventd::actors {

namespace {

pulled_message message_with(const std::string& id, int64_t published_ms = 5) {
  pulled_message made;
  made.event.id = id;
  made.published_ms = published_ms;
  return made;
}

} // namespace

TEST_CASE("a message is remembered until its acknowledgement has arrived",
          "[source][pubsub]") {
  sent_messages sent{source_marks{{"messages", "1 2"}}};
  sent.add(message_with("3"));
  sent.end_acknowledgement(false);
  sent.add(message_with("4"));
  CHECK(sent.comes_again(message_with("2")));
  sent.end_acknowledgement(true);
  sent.forget_old(0);
  CHECK(
    sent.marks()
    == source_marks{{"messages", "1 3"}, {"published", "5"}, {"ages", "5 0"}});
  sent.forget_old(sent_messages::remembered_ms + 1);
  CHECK(sent.empty());
  for (size_t i = 0; i <= sent_messages::count_max; ++i)
    sent.add(message_with(std::to_string(i)));
  CHECK_FALSE(sent.comes_again(message_with("0")));
  CHECK(sent.comes_again(message_with("1")));
}

TEST_CASE("a message of a new topic is new, even if its id is known",
          "[source][pubsub]") {
  sent_messages sent{source_marks{{"messages", "1"}, {"published", "5"}}};
  CHECK(sent.comes_again(message_with("1", 5)));
  sent.add(message_with("2", 7));
  CHECK(sent_messages{sent.marks()}.comes_again(message_with("1", 5)));
  CHECK_FALSE(sent_messages{sent.marks()}.comes_again(message_with("1", 6)));
  CHECK_FALSE(sent.comes_again(message_with("1", 6)));
}

} // namespace eventd::actors
