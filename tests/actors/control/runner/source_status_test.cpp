// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/runner/source_status.hpp"

#include <string>

#include <catch2/catch_test_macros.hpp>

using namespace eventd;
using namespace eventd::actors;

TEST_CASE("the conditions of a source say who has to do something",
          "[actors][controller][source]") {
  source_report running;
  running.standing = source_standing::running;
  source_report failing;
  failing.standing = source_standing::failing;
  failing.reason = "Unauthorized";
  failing.message = "the API refuses the token";
  auto first = running;
  first.status["observedGeneration"] = 1;
  const resolution good{"http://a/", {}, {}};
  const resolution bad{{}, "RefNotFound", "v1 Service a does not exist"};
  struct row {
    const char* name = "";
    source_facts facts;
    condition_status sink = condition_status::unknown;
    condition_status deployed = condition_status::unknown;
    const char* reason = "";
  };
  constexpr auto yes = condition_status::yes;
  constexpr auto no = condition_status::no;
  constexpr auto unknown = condition_status::unknown;
  for (const auto& x : {
         row{"works", {good, {}, false, running}, yes, yes, ""},
         row{"begins", {good, {}, false, {}}, yes, unknown, "Starting"},
         row{"same", {good, {}, false, first, 1}, yes, yes, ""},
         row{"edited", {good, {}, false, first, 2}, yes, unknown, "Starting"},
         row{"fails", {good, {}, false, failing}, yes, no, "Unauthorized"},
         row{"no sink", {bad, {}, false, running}, no, no, "SinkNotReady"},
         row{"ends", {good, {}, true, running}, yes, no, "Deleting"},
       }) {
    INFO(x.name);
    auto made = compute_status(x.facts);
    REQUIRE(made.conditions.size() == 2);
    CHECK(made.conditions[0].status == x.sink);
    CHECK(made.conditions[1].status == x.deployed);
    CHECK(made.conditions[1].reason == x.reason);
    CHECK(made.status.contains("sinkUri") == x.facts.sink.ok());
  }
}
