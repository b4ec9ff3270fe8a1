// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/config/directories.hpp"

#include <fstream>
#include <string>

#include <catch2/catch_test_macros.hpp>

#include "tests/fixtures/temp_dir.hpp"

namespace eventd::runtime {

TEST_CASE("a directory is made with its parents, but not through a file",
          "[runtime][config]") {
  using std::filesystem::perms;
  tests::temp_dir dir;
  const auto& top = dir.path();
  for (const auto* path : {"/a/b/", "/a/b", "/c/../d/."}) {
    CHECK(!make_directories(top + path, perms::owner_all));
    CHECK(!sync_directory(top + path));
  }
  CHECK(std::filesystem::status(top + "/a/b").permissions()
        == perms::owner_all);
  std::ofstream{top + "/file"} << "x";
  CHECK(make_directories(top + "/file/a") == std::errc::not_a_directory);
  CHECK(sync_directory(top + "/none") == std::errc::no_such_file_or_directory);
}

} // namespace eventd::runtime

TEST_CASE("a file is read whole, and a directory is an error", "[config]") {
  using eventd::runtime::read_whole_file;
  eventd::tests::temp_dir dir;
  std::string bytes;
  CHECK(read_whole_file(dir / "a", bytes)
        == std::errc::no_such_file_or_directory);
  CHECK(read_whole_file(dir.path(), bytes) == std::errc::is_a_directory);
  for (std::string text : {"one\r\n two", ""}) {
    std::ofstream{dir / "a"} << text;
    CHECK(!read_whole_file(dir / "a", bytes));
    CHECK(bytes == text);
  }
}
