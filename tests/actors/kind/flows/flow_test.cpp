// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/flows/flow.hpp"

#include "tests/actors/kind/admission.hpp"

using namespace eventd;
using namespace eventd::actors;

namespace {

/// Returns the URI of a Subscription's destination, or the name that it refers
/// to, or "-".
std::string flow_target(const flow_part& part, const std::string& field) {
  for (const auto* path : {".uri", ".ref.name"})
    if (auto x = string_at(part.spec, field + path); !x.empty())
      return std::string{x};
  return "-";
}

/// Returns "channel > subscriber > reply" for each Subscription of a flow.
std::vector<std::string> flow_routes(const resource_kind& kind,
                                     const char* members) {
  std::vector<std::string> made;
  for (const auto& x : kind.read_flow(tests::object_of(kind, members)))
    if (x.kind == &subscription_kind)
      made.push_back(std::string{string_at(x.spec, "channel.name")} + " > "
                     + flow_target(x, "subscriber") + " > "
                     + flow_target(x, "reply"));
  return made;
}

} // namespace

TEST_CASE("each step of a Sequence replies to the Channel of the next",
          "[kind][flows]") {
  CHECK(flow_routes(sequence_kind, R"("spec": {"reply": {"uri": "http://z"},
          "steps": [{"uri": "http://a"}, {"uri": "http://b"}]})")
        == std::vector<std::string>{
          "shop-kn-sequence-0 > http://a > shop-kn-sequence-1",
          "shop-kn-sequence-1 > http://b > http://z"});
}

TEST_CASE("a branch of a Parallel has the same parts with and without a filter",
          "[kind][flows]") {
  CHECK(flow_routes(parallel_kind, R"("spec": {"reply": {"uri": "http://z"},
          "branches": [{"subscriber": {"uri": "http://a"}},
            {"filter": {"uri": "http://f"}, "subscriber": {"uri": "http://b"},
             "reply": {"uri": "http://y"}}]})")
        == std::vector<std::string>{
          "shop-kn-parallel-0 > http://a > http://z",
          "shop-kn-parallel > shop-kn-parallel-0 > -",
          "shop-kn-parallel-1 > http://b > http://y",
          "shop-kn-parallel > http://f > shop-kn-parallel-1"});
}

TEST_CASE("a step inherits the options and the delivery of its flow",
          "[kind][flows]") {
  auto parts = sequence_kind.read_flow(tests::object_of(
    sequence_kind, R"("spec": {"channelTemplate": {"spec": {"delivery":
      {"retry": 3, "deadLetterSink": {"uri": "http://dead"}}}},
      "steps": [{"uri": "http://a"},
                {"uri": "http://b", "delivery": {"retry": 1}}]})",
    R"({"eventd.dev/retention-age": "P1D", "eventd.dev/rate": "5",
        "eventd.dev/token-secret": "key"})"));
  REQUIRE(parts.size() == 4);
  CHECK(parts[0].options
        == tests::document(R"({"eventd.dev/retention-age": "P1D"})"));
  CHECK(parts[1].options == tests::document(R"({"eventd.dev/rate": "5"})"));
  CHECK(number_at(parts[1].spec, "delivery.retry") == 3);
  CHECK(number_at(parts[3].spec, "delivery.retry") == 1);
  CHECK(flow_target(parts[3], "delivery.deadLetterSink") == "http://dead");
}

TEST_CASE("a flow is refused with the path of its wrong field",
          "[kind][flows]") {
  constexpr auto one_step = R"("spec": {"steps": [{"uri": "http://a"}]})";
  tests::check_accepted(sequence_kind, {one_step});
  tests::check_refused(
    sequence_kind,
    {{R"("spec": {"steps": []})", "spec.steps"},
     {R"("spec": {"steps": [{"uri": "a"}]})", "spec.steps[0].uri"}});
  tests::check_refused(parallel_kind, {{R"("spec": {"branches": [{}]})",
                                        "spec.branches[0].subscriber"}});
  auto given = tests::object_of(sequence_kind, one_step,
                                R"({"eventd.dev/token-secret": "key"})");
  tests::check_refused(tests::admitted(sequence_kind, given),
                       ec::invalid_resource,
                       "metadata.annotations[eventd.dev/token-secret]");
  given = tests::object_of(sequence_kind, one_step);
  auto& name = given["metadata"].get_object()["name"];
  name = std::string(flow_name_max, 'a');
  CHECK(tests::admitted(sequence_kind, given).has_value());
  name = std::string(flow_name_max + 1, 'a');
  tests::check_refused(tests::admitted(sequence_kind, given),
                       ec::invalid_resource, "metadata.name");
}
