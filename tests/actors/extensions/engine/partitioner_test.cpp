// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/engine/partitioner.hpp"

#include <catch2/catch_test_macros.hpp>

#include "tests/fixtures/test_events.hpp"

namespace eventd::actors {

TEST_CASE("a request to an engine fails if one of its events does",
          "[engine]") {
  event_outcome stored{ec::none, false, log_offset{5}, 2};
  event_outcome repeated{ec::none, true, log_offset{1}, 0};
  auto code_of = [](std::vector<event_outcome> all) {
    auto x = sum_of(all, "why");
    return x.refusal ? x.refusal->code : ec::none;
  };
  CHECK(code_of({stored, repeated}) == ec::none);
  CHECK(code_of({stored, {ec::not_leader}}) == ec::unreachable);
  CHECK(code_of({{ec::timeout}, {ec::unreachable}}) == ec::timeout);
  CHECK(code_of({{ec::timeout}, {ec::payload_too_large}, {ec::timeout}})
        == ec::payload_too_large);

  auto x = sum_of(std::vector{repeated, stored, repeated}, {});
  CHECK(x.first == log_offset{5});
  CHECK(x.partition == 2U);
  CHECK(x.duplicates == 2);
}

TEST_CASE("a key gets the partition that Kafka's Java client gives it",
          "[engine]") {
  // The hashes are those of `testMurmur2` in Apache Kafka.
  for (auto [key, hash] :
       {std::pair{"21", -973932308}, std::pair{"foobar", -790332482},
        std::pair{"a-little-bit-long-string", -985981536},
        std::pair{"abc", 479470107}})
    CHECK(partition_of(tests::one_event("1", "", key)[0], 1'000)
          == (static_cast<uint32_t>(hash) & 0x7fffffffU) % 1'000);
}

} // namespace eventd::actors
