// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/password.hpp"

#include <catch2/catch_test_macros.hpp>

#include "runtime/gateway/access/user_rights.hpp"

namespace eventd::runtime::access {

TEST_CASE("a stored hash fits only its password, in whichever form that came",
          "[access][users]") {
  const std::string rabbit = "rabbit_password_hashing_";
  for (const auto& given : std::vector<given_password>{
         {"secret"},
         {"", "c2FsdL7ekDhtRQzqi3e4IviIcGXk5avxMsL53M/Mf71Mul41"},
         {"",
          "c2FsdJkBhH/4x2vV+0c7e9Lk9N3REDMqUqiI/WnesnZhOIXd"
          "84LlzxIQ7Q3s24AQrjmUMxqeBjnDyn6eixEN1Ql4znY=",
          rabbit + "sha512"},
         {"", "c2FsdNQqD3Qv/Bvk4cwIRcJCnJc=", rabbit + "md5"}}) {
    auto stored = hash_password(given).value();
    CHECK(is_password_of(stored, "secret"));
    CHECK(fast_hash_of(stored, given) == fast_hash_of(stored, {"secret"}));
    CHECK_FALSE(is_password_of(stored, "Secret"));
    CHECK(hash_password(given).value() != stored);
    CHECK(hash_password(given, stored).value() == stored);
    CHECK(hash_password({"", stored}).value() == stored);
  }
  CHECK(hash_password({}).value().empty());
  CHECK_FALSE(is_password_of("", ""));
  CHECK(hash_password({"", "c2FsdA=="}).has_error());
  CHECK(hash_password({"", "c2FsdA==", "bcrypt"}).has_error());
}

TEST_CASE("a pattern that is empty, broken or too costly allows nothing",
          "[access][users]") {
  auto name = std::string(60, 'a') + '!';
  CHECK(name_rule{"a!"}.allows(name));
  for (const auto* text : {"", "(", "^(a|aa)+$|!"})
    CHECK_FALSE(name_rule{text}.allows(name));
}

} // namespace eventd::runtime::access
