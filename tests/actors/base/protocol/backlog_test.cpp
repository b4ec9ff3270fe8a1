// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/protocol/backlog.hpp"

#include <catch2/catch_test_macros.hpp>

namespace eventd::actors {

TEST_CASE("a reason of a newer node has a name", "[backlog]") {
  CHECK(words_of(wait_reason::damaged).name == "Damaged");
  CHECK(words_of(wait_reason{200}).name == "Unavailable");
}

} // namespace eventd::actors
