// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tests/actors/group/group_stage.hpp"

namespace eventd::actors {

TEST_CASE_METHOD(
  group_stage,
  "large calls wait for each other, unless they expire or are stopped",
  "[group]") {
  call_poster poster{*this};
  auto body = std::make_shared<call_body>();
  body->bytes.resize(limits::posted_call_bytes_max);
  for (int deadline_ms : {1, 2, 3, 4, 5})
    poster.post({std::to_string(deadline_ms), "", body, false, deadline_ms, 9,
                 [](const auto&) {}});
  CHECK(called.size() == 1);
  now = 2;
  poster.stop("3");
  called.at("1")(http_reply{});
  CHECK(called.size() == 2);
  CHECK(called.contains("4"));
}

TEST_CASE_METHOD(group_stage,
                 "an endpoint that is stuck leaves room for others",
                 "[group]") {
  call_poster poster{*this};
  auto body = std::make_shared<call_body>();
  body->bytes.resize(limits::posted_call_bytes_max / 2);
  for (const std::string token : {"a1", "a2", "b1"})
    poster.post(
      {token, token.substr(0, 1), body, false, 9, 9, [](const auto&) {}});
  CHECK(called.contains("b1"));
  CHECK_FALSE(called.contains("a2"));
}

} // namespace eventd::actors
