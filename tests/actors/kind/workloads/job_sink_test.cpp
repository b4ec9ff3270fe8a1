// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/flows/flow.hpp"
#include "tests/actors/kind/workloads/templates.hpp"

namespace eventd::actors {

TEST_CASE("the Subscription of a JobSink has the bounds of its job",
          "[kind][workloads]") {
  struct {
    const char* spec;
    const char* annotations;
    uint32_t runs;
    uint64_t retries;
    int64_t deadline_s;
  } constexpr table[]{
    {"", "{}", 8, 6, 3'600},
    {R"(, "backoffLimit": 0, "activeDeadlineSeconds": 5)",
     R"({"eventd.dev/max-in-flight": "2"})", 2, 0, 5},
  };
  auto job = tests::template_with(R"("image": "a")");
  for (const auto& x : table) {
    auto given = tests::job_sink_with(job, x.spec, x.annotations);
    CHECK(tests::admitted(job_sink_kind, given).has_value());
    auto made = tests::workload_in(given);
    REQUIRE(made);
    CHECK(made->scale.max == x.runs);
    CHECK(made->timeout_ms == x.deadline_s * 1'000);
    auto parts = job_sink_kind.read_flow(given);
    REQUIRE(parts.size() == 2);
    CHECK(parts[0].name == job_sink_kind.run_name("shop"));
    CHECK(parts[1].options["eventd.dev/max-in-flight"]
          == json::value(std::to_string(x.runs)));
    CHECK(number_at(parts[1].spec, "delivery.retry") == x.retries);
    CHECK(string_at(parts[1].spec, "delivery.timeout")
          == "PT" + std::to_string(x.deadline_s) + 'S');
  }
  for (const auto& given :
       {tests::job_sink_with(job, R"(, "backoffLimit": -1)"),
        tests::job_sink_with(job, R"(, "activeDeadlineSeconds": 0)"),
        tests::job_sink_with(job, "", R"({"eventd.dev/max-in-flight": "65"})"),
        tests::job_sink_with(job, "", R"({"eventd.dev/token-secret": "a"})")})
    CHECK(!tests::admitted(job_sink_kind, given));
}

} // namespace eventd::actors
