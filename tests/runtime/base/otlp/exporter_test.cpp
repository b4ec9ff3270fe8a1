// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/otlp/exporter.hpp"

#include <cstdlib>
#include <thread>

#include <catch2/catch_test_macros.hpp>

#include "tests/fixtures/free_port.hpp"

using namespace eventd;

TEST_CASE("only a full queue and one batch wait for a collector", "[otlp]") {
  constexpr auto variable = "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT";
  auto url = "http://127.0.0.1:" + std::to_string(tests::free_port());
  ::setenv(variable, url.c_str(), 1);
  auto sink = runtime::otlp::start_export(1, {});
  ::unsetenv(variable);
  REQUIRE(actors::is_tracing());
  {
    std::vector<std::jthread> makers(4);
    for (auto& maker : makers)
      maker = std::jthread{[] {
        for (int i = 0; i < 2'500; ++i)
          actors::begin_span({}, actors::without_trace::sample)->end();
      }};
  }
  CHECK(sink->dropped >= 10'000 - 2'048 - 512);
  CHECK(sink->exported == 0);
  sink.reset();
  CHECK_FALSE(actors::is_tracing());
}
