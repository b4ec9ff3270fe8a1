// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/engine/kafka/refusals.hpp"

#include <catch2/catch_test_macros.hpp>

namespace eventd::runtime::engine::kafka {

TEST_CASE("a refusal holds until its partition takes a write", "[engine]") {
  refusal_table all;
  all.note("a", 0, RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE);
  all.note("b", 1, RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED);
  all.forget("b", 0);
  CHECK(!all.find("a", RD_KAFKA_PARTITION_UA));
  CHECK(!all.find("b", 0));
  CHECK(all.find("b", 1).has_value());
  CHECK(all.find("b", RD_KAFKA_PARTITION_UA).has_value());
  all.forget("b", 1);
  CHECK(!all.find("b", RD_KAFKA_PARTITION_UA));
}

} // namespace eventd::runtime::engine::kafka
