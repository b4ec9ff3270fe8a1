// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/model/try.hpp"

#include <memory>

#include <catch2/catch_test_macros.hpp>

namespace eventd {

namespace {

result<std::unique_ptr<int>> boxed_if_positive(int number) {
  if (number <= 0)
    return failure{ec::invalid_request, "not positive"};
  return std::make_unique<int>(number);
}

result<void> count_call(int& calls) {
  ++calls;
  return {};
}

result<int> doubled(int number, int& calls) {
  EVENTD_TRY(count_call(calls));
  auto box = EVENTD_TRY(boxed_if_positive(number));
  EVENTD_TRY(count_call(calls));
  return 2 * *box;
}

} // namespace

TEST_CASE("EVENTD_TRY yields a value, and returns a failure at once",
          "[storage][model]") {
  int calls = 0;
  CHECK(doubled(3, calls).value() == 6);
  CHECK(std::exchange(calls, 0) == 2);
  CHECK(doubled(0, calls).error().detail == "not positive");
  CHECK(calls == 1);
}

} // namespace eventd
