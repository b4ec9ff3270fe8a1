// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/file/problem_list.hpp"

#include <string>

#include <catch2/catch_test_macros.hpp>

#include "actors/source/plan.hpp"

using namespace eventd::actors;

TEST_CASE("problems of files are shown until they are over",
          "[source][files]") {
  problem_list x;
  x.set("b", "Permission denied");
  x.set("a\n", "Input/output error");
  CHECK(x.text() == "a%0A: Input/output error\nb: Permission denied\n");
  x.set("b", "");
  CHECK(x.text() == "a%0A: Input/output error\n");
  folder_listing listing;
  listing.files.push_back({"b"});
  x.forget_missing(listing);
  CHECK(x.text() == "");
}

TEST_CASE("a source is blind only if none of its files can be read",
          "[source][files]") {
  problem_list x;
  folder_listing listing;
  x.update(listing, "*.log");
  CHECK(x.obstacle() == "");
  listing.refused = {{"a.log", "not allowed"}, {"a.txt", "not allowed"}};
  x.update(listing, "*.log");
  CHECK(x.text() == "a.log: not allowed\n");
  CHECK(x.obstacle() == "no file can be read; a.log: not allowed");
  listing.files.push_back({"b.log"});
  x.update(listing, "*.log");
  CHECK(x.obstacle() == "");
}

TEST_CASE("as many problems are shown as there is room for",
          "[source][files]") {
  problem_list x;
  for (auto i = 0; i < 1'000; ++i)
    x.set("file-" + std::to_string(i), "Permission denied");
  CHECK(x.text().size() <= note_bytes_max);
  CHECK(x.text().size() > note_bytes_max - 100);
}
