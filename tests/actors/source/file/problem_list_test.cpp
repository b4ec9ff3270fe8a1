// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/file/problem_list.hpp"

#include <string>

#include <catch2/catch_test_macros.hpp>

#include "actors/source/plan.hpp"

using namespace eventd::actors;

TEST_CASE("problems of files are told until they are over", "[source][files]") {
  problem_list x;
  x.set("b", "Permission denied");
  x.set("a\n", "Input/output error");
  CHECK(x.text() == "a%0A: Input/output error\nb: Permission denied\n");
  x.set("b", "");
  CHECK(x.text() == "a%0A: Input/output error\n");
  x.keep({{"b"}});
  CHECK(x.text() == "");
}

TEST_CASE("as many problems are told as there is room for", "[source][files]") {
  problem_list x;
  for (auto i = 0; i < 1'000; ++i)
    x.set("file-" + std::to_string(i), "Permission denied");
  CHECK(x.text().size() <= note_bytes_max);
  CHECK(x.text().size() > note_bytes_max - 100);
}
