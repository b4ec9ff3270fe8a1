// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/file/file_reader.hpp"

#include <filesystem>
#include <fstream>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <catch2/catch_test_macros.hpp>

#include "actors/source/file/log_position.hpp"
#include "tests/fixtures/temp_dir.hpp"

using namespace eventd;
using namespace eventd::runtime;

namespace {

actors::file_piece piece_in(const tests::temp_dir& folder,
                            actors::read_file what) {
  file_rules rules{{std::filesystem::canonical(folder.path())}, ""};
  file_reader reader{std::move(what),
                     std::make_shared<const file_rules>(rules)};
  while (!reader.step()) {
  }
  return reader.take();
}

} // namespace

TEST_CASE("the end of a hole is found, and the hole adds nothing to a sum",
          "[runtime][files]") {
  tests::temp_dir folder;
  constexpr uint64_t far = uint64_t{1} << 30;
  std::ofstream file{folder / "a"};
  file << "abc";
  file.seekp(far + 5) << "def" << std::flush;
  actors::read_file what{folder / "a", 1, 100};
  what.prefixes = {0, 2, far + 7, far + 99};
  auto piece = piece_in(folder, what);
  CHECK(piece.hole_end == far + 5);
  CHECK(piece.sums
        == std::vector{0U, actors::content_sum("ab"),
                       actors::content_sum("abcde"),
                       actors::content_sum("abcdef")});
}

TEST_CASE("a file that is open for writing gets no digest",
          "[runtime][files]") {
  tests::temp_dir folder;
  std::ofstream upload{folder / "a"};
  auto early = piece_in(folder, {folder / "a", 0, 0, true});
  upload.close();
  auto late = piece_in(folder, {folder / "a", 0, 0, true});
  CHECK(late.sha256.starts_with("e3b0c442"));
  // The file system of the tests may not report writers.
  if (late.writers != actors::file_writers::unknown) {
    CHECK(late.writers == actors::file_writers::none);
    CHECK(early.writers == actors::file_writers::some);
    CHECK(early.sha256 == "");
  }
}
