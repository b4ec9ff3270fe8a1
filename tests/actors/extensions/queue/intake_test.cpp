// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/extensions/queue/intake.hpp"

#include "tests/actors/extensions/queue/queue_world.hpp"

namespace eventd::actors {

TEST_CASE("messages on their way into the log take room in a queue",
          "[queue]") {
  queue_world x{{.length_max = 3, .overflow = queue_overflow::reject}};
  intake gate{x.core};
  auto admit_two = [&](bool lacks_memory) {
    return gate.admit(std::vector(2, tests::amqp_message(0)), x.rules,
                      lacks_memory, 1);
  };
  CHECK(admit_two(true).answer.refused.size() == 2);
  auto first = admit_two(false);
  auto second = admit_two(false);
  CHECK_FALSE(gate.finish(first, failure{ec::no_space}, 1));
  auto answer = gate.finish(second, append_result{log_offset{0}, 1, 0}, 1);
  CHECK(answer.value().refused == std::vector<uint64_t>{1});
  CHECK(x.core.report().ready == 1);
  CHECK(admit_two(false).answer.refused.empty());
}

} // namespace eventd::actors
