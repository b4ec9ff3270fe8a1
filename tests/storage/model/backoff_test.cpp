// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/model/backoff.hpp"

#include <chrono>

#include <catch2/catch_test_macros.hpp>

using namespace eventd;

TEST_CASE("a pause doubles up to its limit, and never overflows",
          "[storage][backoff]") {
  using std::chrono::milliseconds;
  CHECK(backoff(5, 33, 0) == 5);
  CHECK(backoff(5, 33, 2) == 20);
  CHECK(backoff(5, 33, 3) == 33);
  CHECK(backoff(50, 33, 0) == 33);
  CHECK(backoff(0, 33, UINT64_MAX) == 0);
  CHECK(backoff<int64_t>(3, INT64_MAX, UINT64_MAX) == INT64_MAX);
  CHECK(backoff(milliseconds{5}, milliseconds{33}, 1).count() == 10);
}
