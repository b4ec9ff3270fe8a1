// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/key_files.hpp"

#include <fstream>

#include <catch2/catch_test_macros.hpp>

#include "tests/fixtures/temp_dir.hpp"
#include "tests/runtime/gateway/access/checking_node.hpp"

namespace eventd::runtime::access {

TEST_CASE_METHOD(
  checking_node,
  "a node makes its key once, and keeps it if the file is damaged",
  "[access]") {
  tests::temp_dir dir;
  key_files files{node, dir.path(), "127.0.0.1", ""};
  files.serve_at(8080);
  REQUIRE(files.refresh().has_value());
  auto token = read_setting_file(dir / "admin.token").value();
  token.pop_back();
  auto version = node.version();
  CHECK(files.refresh().has_value());
  std::ofstream{dir / "token.key"} << "{}";
  CHECK(files.refresh().error() == ec::invalid_config);
  CHECK(node.version() == version);
  CHECK(node.identify(*node.now().trusted, token).value()->is_master());
  CHECK(read_setting_file(dir / "missing").error() == ec::invalid_config);
}

} // namespace eventd::runtime::access
