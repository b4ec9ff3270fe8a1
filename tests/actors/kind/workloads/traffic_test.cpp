// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/workloads/traffic.hpp"

#include <catch2/catch_test_macros.hpp>

#include "tests/actors/kind/workloads/templates.hpp"

namespace eventd::actors {

TEST_CASE("traffic is read in each form, or refused with its field", "[kind]") {
  const std::pair<std::string, std::string> cases[]{
    {R"("traffic": [])", "=100 "},
    {R"("traffic": [{"revisionName": "a"}])", "a=100 "},
    {R"("traffic": [{"percent": 100}, {"revisionName": "a"}])", "=100 a=0 "},
    {R"("pinned": {"revisionName": "a"})", "a=100 "},
    {R"("release": {"revisions": ["a", "@latest"], "rolloutPercent": 5})",
     "a=95 =5 "},
    {R"("traffic": [{"percent": 60}, {"percent": 60}])", "spec.traffic"},
    {R"("traffic": [{"percent": -1}])", "spec.traffic[0].percent"},
    {R"("traffic": [{"percent": "100"}])", "spec.traffic[0].percent"},
    {R"("traffic": [{"revision": "a"}])", "spec.traffic[0].revision"},
    {R"("traffic": [{"tag": "a.b"}])", "spec.traffic[0].tag"},
    {R"("traffic": [{"tag": "a"}, {"tag": "a"}])", "spec.traffic[1].tag"},
    {R"("traffic": [{"revisionName": "a", "latestRevision": true}])",
     "spec.traffic[0].latestRevision"},
  };
  for (const auto& [spec, expected] : cases) {
    auto service = tests::knative_service_with("{}", ", " + spec);
    complete_traffic(service);
    auto read = read_traffic(service);
    auto seen = read ? "" : read.error().field;
    if (read)
      for (const auto& x : *read)
        seen += x.revision + '=' + std::to_string(x.percent) + ' ';
    CHECK(seen == expected);
  }
}

} // namespace eventd::actors
