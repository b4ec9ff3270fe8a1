// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/config/private_files.hpp"

#include <filesystem>
#include <fstream>

#include <catch2/catch_test_macros.hpp>
#include <catch2/generators/catch_generators.hpp>
#include <sys/stat.h>

#include "tests/fixtures/temp_dir.hpp"

namespace eventd::runtime {

TEST_CASE("only eventd's own files become private", "[config][access]") {
  namespace fs = std::filesystem;
  auto is_shared = GENERATE(false, true);
  tests::temp_dir folder;
  fs::permissions(folder.path(), fs::perms{is_shared ? 02775U : 0755U});
  for (const auto* name : {"access", "photos"}) {
    fs::create_directory(folder / name);
    fs::permissions(folder / name, fs::perms{0755});
  }
  REQUIRE(make_files_private(folder.path()));
  CHECK(::umask(inherited_umask) == (is_shared ? 0007U : 0077U));
  CHECK(fs::status(folder / "access").permissions()
        == fs::perms{is_shared ? 0750U : 0700U});
  CHECK(fs::status(folder / "photos").permissions() == fs::perms{0755});
}

TEST_CASE("data stays secured without the administrator's token",
          "[config][access]") {
  tests::temp_dir folder;
  std::filesystem::create_directory(folder / "access");
  CHECK_FALSE(was_secured(folder.path()));
  std::ofstream{folder / "access/token.key"} << "key";
  CHECK(was_secured(folder.path()));
}

} // namespace eventd::runtime
