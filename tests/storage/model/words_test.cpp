// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/model/words.hpp"

#include <string>

#include <catch2/catch_test_macros.hpp>

using namespace eventd;

TEST_CASE("a label has up to 63 characters, and a subdomain joins labels",
          "[model][words]") {
  for (auto good : {"a", "0", "orders", "a-b", "a--b", "1a"}) {
    INFO(good);
    CHECK(is_label(good));
    CHECK(is_subdomain(good));
  }
  for (auto bad : {"", "-a", "a-", "Orders", "a_b", "a b", "a/b", "\xc3\xa4"}) {
    INFO(bad);
    CHECK_FALSE(is_label(bad));
    CHECK_FALSE(is_subdomain(bad));
  }
  CHECK(is_label(std::string(63, 'a')));
  CHECK_FALSE(is_label(std::string(64, 'a')));
  CHECK_FALSE(is_label("a.b"));
  CHECK(is_subdomain("a.b-c.d"));
  for (auto bad : {".", ".a", "a.", "a..b", "a.-b"}) {
    INFO(bad);
    CHECK_FALSE(is_subdomain(bad));
  }
  CHECK(is_subdomain(std::string(253, 'a')));
  CHECK_FALSE(is_subdomain(std::string(254, 'a')));
}

TEST_CASE("a number is digits alone and fits 64 bits", "[model][words]") {
  CHECK(parse_number("0") == 0);
  CHECK(parse_number("18446744073709551615") == UINT64_MAX);
  for (auto bad : {"", "-1", "+1", " 1", "1 ", "1.0", "0x1", "1e3", "10Gi",
                   "18446744073709551616"}) {
    INFO(bad);
    CHECK_FALSE(parse_number(bad));
  }
}

TEST_CASE("a size is understood with its unit", "[model][words]") {
  CHECK(parse_size("10Gi") == 10'737'418'240);
  CHECK(parse_size("10 GiB") == 10'737'418'240);
  CHECK(parse_size("500k") == 500'000);
  CHECK(parse_size("2MB") == 2'000'000);
  for (auto bad :
       {"", "10", "Gi", "10 X", "1.5G", "-1k", "10GG", "99999999Ti"}) {
    INFO(bad);
    CHECK_FALSE(parse_size(bad));
  }
}

TEST_CASE("words are taken one by one, also empty ones", "[model][words]") {
  std::string_view rest = "a  b";
  for (std::string_view word : {"a", "", "b", ""})
    CHECK(take_word(rest) == word);
}
