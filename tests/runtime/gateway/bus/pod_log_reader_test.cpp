// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/pod_log_reader.hpp"

#include <catch2/catch_test_macros.hpp>

namespace eventd::runtime {

TEST_CASE("the options of a log are read as Kubernetes reads them",
          "[bus][log]") {
  auto x = parse_log_query("container=c&follow=true&previous=false&tailLines=0"
                           "&sinceSeconds=2&limitBytes=9&timestamps=1&pretty=1",
                           5'000);
  REQUIRE(x.has_value());
  CHECK((x->container == "c" && x->follows && x->bytes_max == 9));
  CHECK((x->what.has_tail && x->what.tail == 0 && x->what.since_ms == 3'000));
  CHECK((x->what.timestamps && !x->what.previous));
  const std::pair<const char*, ec> refused[]{
    {"tailLines=x", ec::invalid_request},
    {"sinceTime=noon", ec::invalid_request},
    {"tailLines=-1", ec::invalid_resource},
    {"limitBytes=0", ec::invalid_resource},
    {"sinceSeconds=0", ec::invalid_resource},
    {"sinceSeconds=1&sinceTime=2026-01-02T03:04:05Z", ec::invalid_resource}};
  for (const auto& [query, code] : refused) {
    auto answer = parse_log_query(query, 5'000);
    CHECK((!answer && answer.error() == code));
  }
}

} // namespace eventd::runtime
