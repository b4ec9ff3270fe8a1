// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/program/process_facts.hpp"

#include <unistd.h>

#include <catch2/catch_test_macros.hpp>

namespace eventd::runtime {

TEST_CASE("an instance is an orphan only if its eventd has surely ended",
          "[source][program]") {
  auto id = std::to_string(::getpid());
  CHECK(!is_orphan("eventd-a-" + process_word() + "-1"));
  CHECK(!is_orphan("eventd-a-" + id + "-1"));
  CHECK(is_orphan("eventd-a-" + id + ".0-1"));
  CHECK(is_orphan("eventd-a-99999999.1-1"));
  CHECK(!is_orphan("other-a-99999999.1-1"));
  CHECK(!is_orphan("eventd-a-b-1"));
}

} // namespace eventd::runtime
