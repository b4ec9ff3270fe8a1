// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/description.hpp"

#include <boost/json/parse.hpp>
#include <catch2/catch_test_macros.hpp>

using namespace eventd::eventctl;
namespace json = boost::json;

namespace {

auto described_channel = json::parse(
  R"({"kind":"Channel","metadata":{"name":"orders","namespace":"shop",)"
  R"("creationTimestamp":"1970-01-01T00:00:00Z"},"spec":{},"status":)"
  R"({"address":{"url":"http://x/"},"conditions":[{"type":"Ready",)"
  R"("status":"False","reason":"NameTaken","message":"another has it",)"
  R"("lastTransitionTime":"1970-01-01T00:00:00Z"}]}})");

} // namespace

TEST_CASE("a description shows conditions with their reasons",
          "[eventctl][description]") {
  auto text = description_of(described_channel, nullptr, 5'000, false);
  CHECK(text.find("Name:        orders\n") != text.npos);
  CHECK(text.find("  False   Ready   5s      NameTaken   another has it\n")
        != text.npos);
  CHECK(text.find("Status:\n  address:\n    url:") != text.npos);
  CHECK(text.find("Annotations") == text.npos);
}

TEST_CASE("a description shows the output of a program line by line",
          "[eventctl][description]") {
  auto text = description_of(
    json::parse(R"({"kind":"ContainerSource","metadata":{"name":"clock"},)"
                R"("status":{"eventd":{"output":"one\ntwo\n","events":2}}})"),
    nullptr, 0, false);
  CHECK(text.find("Status:\n  eventd:\n    output: |\n      one\n      two\n"
                  "    events: 2\n")
        != text.npos);
}

TEST_CASE("a description shows the Events in their order",
          "[eventctl][description]") {
  auto events = json::parse(
    R"({"items":[{"type":"Warning","reason":"Refused","message":"it says 500",)"
    R"("count":3,"lastTimestamp":"1970-01-01T00:00:04Z",)"
    R"("source":{"component":"eventd"}},{"type":"Normal","reason":"Ready",)"
    R"("message":"it is","lastTimestamp":"1970-01-01T00:00:01Z"}]})");
  auto text = description_of(described_channel, events, 5'000, false);
  CHECK(text.find("Events:\n"
                  "  TYPE      REASON    AGE       FROM     MESSAGE\n"
                  "  Normal    Ready     4s                 it is\n"
                  "  Warning   Refused   1s (x3)   eventd   it says 500\n")
        != text.npos);
  CHECK(
    description_of(described_channel, json::parse(R"({"items":[]})"), 0, false)
      .ends_with("Events: none\n"));
}

TEST_CASE("a description of a Secret keeps its values secret",
          "[eventctl][description]") {
  auto secret = json::parse(
    R"({"apiVersion":"v1","kind":"Secret","metadata":{"name":"a",)"
    R"("annotations":{"kubectl.kubernetes.io/last-applied-configuration":)"
    R"("c2VjcmV0"}},)"
    R"("type":"Opaque","data":{"token":"c2VjcmV0","short":"YQ=="}})");
  auto text = description_of(secret, nullptr, 0, false);
  CHECK(text.find("c2VjcmV0") == text.npos);
  CHECK(text.find("YQ") == text.npos);
  CHECK(text.find("Type: Opaque\n") != text.npos);
  CHECK(text.find("Data:\n  token: (6 bytes)\n  short: (1 bytes)\n")
        != text.npos);
}

TEST_CASE("a description has the fields of every kind",
          "[eventctl][description]") {
  auto text = description_of(
    json::parse(
      R"({"kind":"RoleBinding","metadata":{"name":"a","ownerReferences":)"
      R"([{"kind":"Sequence","name":"s"}]},"roleRef":{"name":"reader"}})"),
    nullptr, 0, false);
  CHECK(text.find("Owner:   Sequence/s\n") != text.npos);
  CHECK(text.find("RoleRef:\n  name: reader\n") != text.npos);
}
