// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/controller/flow_state.hpp"

#include <memory>
#include <string>

#include <boost/json/serialize.hpp>
#include <catch2/catch_test_macros.hpp>

namespace eventd::actors {

TEST_CASE("a flow writes only its own parts, and finds those that are spare",
          "[controller][flow_state]") {
  auto flow = *parse_document(R"({"apiVersion": "flows.knative.dev/v1",
    "kind": "Sequence", "metadata": {"namespace": "prod", "name": "a",
    "uid": "u-1"}, "spec": {"steps": [{"uri": "http://one.example/"},
    {"uri": "http://two.example/"}]}})");
  object_table table;
  uint64_t version = 0;
  auto parts = sequence_kind.read_flow(flow);
  REQUIRE(parts.size() == 4);
  for (const auto& part : parts) {
    CHECK(state_of_part(table, flow, part).phase == part_phase::due);
    auto made = plan_part(flow, part, {}, "u-" + part.name, 1'000);
    REQUIRE(made.has_value());
    table.put(
      part.kind->key("prod", part.name),
      std::make_shared<const std::string>(json::serialize(made->document)),
      ++version);
    CHECK(state_of_part(table, flow, part).phase == part_phase::done);
  }
  CHECK(spare_parts(table, sequence_kind, flow).empty());
  auto other = flow;
  other["metadata"].get_object()["uid"] = "u-2";
  CHECK(state_of_part(table, other, parts[0]).phase == part_phase::taken);
  flow["spec"].get_object()["steps"].get_array().pop_back();
  CHECK(spare_parts(table, sequence_kind, flow).size() == 2);
}

} // namespace eventd::actors
