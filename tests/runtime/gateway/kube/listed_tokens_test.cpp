// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/kube/listed_tokens.hpp"

#include <catch2/catch_test_macros.hpp>

namespace eventd::runtime {

TEST_CASE("in a full namespace, only a short token is issued, and not listed",
          "[gateway][access]") {
  constexpr int64_t hour_ms = 3'600'000;
  CHECK(is_token_listed(999, 24 * hour_ms).value());
  CHECK_FALSE(is_token_listed(1'000, hour_ms).value());
  CHECK(is_token_listed(1'000, 2 * hour_ms).error() == ec::too_many);
}

} // namespace eventd::runtime
