// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/protocol/group_hints.hpp"

#include <catch2/catch_test_macros.hpp>

#include "actors/protocol/error.hpp"

namespace eventd::actors {

TEST_CASE("hints leave other headers alone, and a loss survives as an error",
          "[group]") {
  header_list headers{{"x-request-id", "alone"}};
  CHECK_FALSE(hinted_number(headers, hint::window));
  add_hint(headers, hint::broken);
  add_hint(headers, hint::window, 8);
  CHECK(has_hint(headers, hint::broken));
  CHECK(hinted_number(headers, hint::window).value() == 8);
  CHECK_FALSE(has_hint(headers, hint::alone));
  remove_hints(headers);
  CHECK(headers.size() == 1);
  CHECK(is_loss_of_member(from_caf(to_caf(member_was_lost("a")))));
  CHECK_FALSE(is_loss_of_member(failure{ec::no_responders}));
}

} // namespace eventd::actors
