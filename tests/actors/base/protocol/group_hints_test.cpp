// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/protocol/group_hints.hpp"

#include <catch2/catch_test_macros.hpp>

#include "actors/base/errors/error.hpp"

namespace eventd::actors {

TEST_CASE("the loss of a member survives as an error", "[group]") {
  CHECK(is_loss_of_member(from_caf(to_caf(member_was_lost("a")))));
  CHECK_FALSE(is_loss_of_member(failure{ec::no_responders}));
}

} // namespace eventd::actors
