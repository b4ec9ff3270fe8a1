// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/rest/plain_event.hpp"

#include <catch2/catch_test_macros.hpp>

using eventd::runtime::plain_event;
using eventd::runtime::cloudevents::field;

TEST_CASE("a request is plain only if it names a type and is no CloudEvent",
          "[runtime][rest]") {
  const field version{"CE-SpecVersion", "1.0"};
  const field mode{"Content-Type", "application/cloudevents+json"};
  CHECK(plain_event::read("a/b", "id=1&subtype=x", {}).value() == nullptr);
  CHECK(plain_event::read("a/b", "type=t", {&version, 1}).value() == nullptr);
  CHECK(plain_event::read("a/b", "type=t", {&mode, 1}).value() == nullptr);
  CHECK(plain_event::read("a/b", "type=t", {}).value()->source() == "/a/b");
}

TEST_CASE("the id of a plain request stays text in its header",
          "[runtime][rest]") {
  auto event = plain_event::read("a/b", "type=t&id=%22%25%0D%0A", {}).value();
  CHECK(event->id() == "\"%\r\n");
  CHECK(event->encoded_id() == "%22%25%0D%0A");
}
