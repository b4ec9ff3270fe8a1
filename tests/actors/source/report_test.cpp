// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/report.hpp"

#include <catch2/catch_test_macros.hpp>

using namespace eventd::actors;

TEST_CASE(
  "a report of a source is the same on another node, which may be older",
  "[actors][source]") {
  source_report x;
  x.uid = "u";
  x.name = "default/a";
  x.kind = "PingSource";
  x.standing = source_standing::broken;
  x.reason = "SecretNotFound";
  x.message = "there is no Secret 'a'";
  x.events = 7;
  x.failures = 2;
  x.figures = {{"events", 7}};
  x.status = {{"namespaces", json::array{"default"}}};
  auto text = encode(x);
  text.insert(1, R"("new": {"a": 1},)");
  auto read = decode_source_report(text);
  REQUIRE(read.has_value());
  text.clear();
  CHECK(encode(*read) == encode(x));
  CHECK(decode_source_report("no JSON").has_error());
  x.message = "cannot read b\xfcro.txt";
  auto odd = decode_source_report(encode(x));
  REQUIRE(odd.has_value());
  CHECK(odd->message == "cannot read b?ro.txt");
}
