// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/config/engine_config.hpp"

#include <catch2/catch_test_macros.hpp>

#include "tests/fixtures/print.hpp"

using namespace eventd;
using namespace eventd::runtime;

TEST_CASE("the flags of engines are checked, and no error shows a password",
          "[config]") {
  actors::engine_flags good{"a:9092, [::1]:9093", "nats://u:p@a:4222,tls://b",
                            "shop", "http://127.0.0.1:8085",
                            "ops/google/key.json"};
  CHECK(check_engines(good));
  CHECK(good.kafka_servers == "a:9092,[::1]:9093");
  using flags = actors::engine_flags;
  for (auto field :
       {&flags::kafka_servers, &flags::nats_url, &flags::pubsub_project,
        &flags::pubsub_url, &flags::pubsub_secret}) {
    auto bad = good;
    bad.*field = "http://u:hunter2@a:1";
    auto ok = check_engines(bad);
    REQUIRE(!ok);
    CHECK(ok.error().detail.find("hunter2") == std::string::npos);
  }
}
