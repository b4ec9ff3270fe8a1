// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/reader/shared_entries.hpp"

#include <catch2/catch_test_macros.hpp>

#include "tests/fixtures/test_events.hpp"

namespace eventd::actors {

TEST_CASE("readers share an entry only if it is equal and in use", "[reader]") {
  shared_entries entries;
  auto read = [&](char last) {
    auto batch = tests::one_event("1", std::string(5'000, 'x') + last);
    entries.share(batch);
    return batch;
  };
  auto first = read('a');
  CHECK(read('a').buffer() == first.buffer());
  CHECK(first.buffer().use_count() == 1);
  CHECK(read('b')[0].data().back() == 'b');
}

} // namespace eventd::actors
