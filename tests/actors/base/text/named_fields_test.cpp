// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/text/named_fields.hpp"

#include <catch2/catch_test_macros.hpp>

#include "tests/fixtures/print.hpp"

namespace eventd::actors {

TEST_CASE("fields are read in their order, without those that are empty",
          "[protocol][named_fields]") {
  std::string out;
  put_text_field(out, "b", "two");
  put_text_field(out, "none", "");
  put_field(out, "zero", 0);
  put_field(out, "a", 1);
  std::string read;
  auto done
    = read_fields(out, [&](std::string_view name, std::string_view value) {
        read.append(name).append("=").append(value).append(" ");
        return true;
      });
  CHECK(done.has_value());
  CHECK(read == "b=two a=1 ");
}

TEST_CASE("a value that the reader refuses is named",
          "[protocol][named_fields]") {
  std::string out;
  put_text_field(out, "colour", "red");
  auto done = read_fields(out, [](auto, auto) { return false; });
  REQUIRE_FALSE(done);
  CHECK(done.error() == ec::invalid_request);
  CHECK(done.error().detail.find("colour 'red'") != std::string::npos);
}

} // namespace eventd::actors
