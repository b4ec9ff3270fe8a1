// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/observe/certificate_warnings.hpp"

#include <catch2/catch_test_macros.hpp>

namespace eventd::tests {

TEST_CASE("a certificate gets a warning from 30 days before its end",
          "[observe]") {
  constexpr int64_t day_s = 86'400;
  auto warning_at = [](int64_t day) {
    auto all
      = runtime::certificate_warnings({{"cluster", 100 * day_s}}, day * day_s);
    return all.empty() ? "" : all[0].substr(0, all[0].find(';'));
  };
  const std::string name = "the certificate in --cluster-tls-cert ";
  CHECK(warning_at(69).empty());
  CHECK(warning_at(70).starts_with(name + "expires on 1970-04-11"));
  CHECK(warning_at(70).ends_with("(30 day(s) from now)"));
  CHECK(warning_at(102).starts_with(name + "expired on 1970-04-11"));
}

} // namespace eventd::tests
