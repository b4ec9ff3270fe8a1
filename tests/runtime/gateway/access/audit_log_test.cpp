// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/audit_log.hpp"

#include <algorithm>
#include <chrono>
#include <string>

#include <catch2/catch_test_macros.hpp>

#include "runtime/base/config/directories.hpp"
#include "tests/fixtures/temp_dir.hpp"

namespace eventd::runtime::access {

TEST_CASE("a flood of refusals is counted, but not all logged", "[access]") {
  tests::temp_dir dir;
  audit_log log;
  REQUIRE(log.open(dir.path()).has_value());
  const std::string long_name(600, 'x');
  audit_entry x{.user = long_name, .reason = "two\nlines"};
  int64_t written = 0;
  while (written < 10'000 && !log.refused(x, 0, 0).empty())
    if (++written % 1'000 == 0)
      log.writer().flush(std::chrono::minutes{1});
  CHECK(written < 10'000);
  CHECK(log.refused(x, 0, 1).starts_with("; see entry "));
  CHECK(log.refusals() == static_cast<uint64_t>(written) + 2);
  REQUIRE(log.writer().flush(std::chrono::minutes{1}));
  std::string text;
  REQUIRE(!read_whole_file(dir / "refusals.log", text));
  CHECK(std::ranges::count(text, '\n') == written + 1);
  CHECK(text.find(long_name) == std::string::npos);
  CHECK(text.ends_with("\"skipped\":1}\n"));
}

} // namespace eventd::runtime::access
