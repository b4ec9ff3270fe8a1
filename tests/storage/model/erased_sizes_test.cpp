// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "storage/model/erased_sizes.hpp"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include <catch2/catch_test_macros.hpp>

using namespace eventd;
using namespace eventd::storage;

namespace {

struct sized_erasures {
  void erase(const std::vector<erased_piece>& pieces, uint64_t start = 0) {
    std::vector<offset_range> ranges;
    ranges.reserve(pieces.size());
    for (const auto& piece : pieces)
      ranges.push_back(piece.range);
    erased.add(ranges, raft_index{1});
    sizes.add(pieces, log_offset{start});
  }

  uint64_t from(uint64_t first) const {
    return sizes.bytes_from(log_offset{first}, erased);
  }

  static erased_piece piece(uint64_t first, uint64_t end, uint64_t bytes) {
    return {{log_offset{first}, log_offset{end}}, end - first, bytes};
  }

  erased_set erased;
  erased_sizes sizes;
};

} // namespace

TEST_CASE_METHOD(sized_erasures, "erased bytes count until a trim passes them",
                 "[storage][erased]") {
  erase({piece(10, 12, 200)});
  erase({piece(2, 3, 7), piece(20, 21, 1'000)});
  CHECK(from(0) == 1'207);
  CHECK(from(3) == 1'200);
  CHECK(from(11) == 1'100);
  CHECK(from(21) == 0);
  erase({}, /*start=*/12);
  CHECK(from(0) == 1'000);
}

TEST_CASE_METHOD(sized_erasures, "the row of erased sizes has a fixed form",
                 "[storage][erased]") {
  erase({piece(2, 3, 7), piece(10, 12, 200)});
  sizes.set_version(raft_index{9});
  std::string row = "\x09\2\1\1\7\7\2\2\xc8\1";
  CHECK(sizes.encode() == row);
  CHECK(erased_sizes::decode(row).encode() == row);
  row.pop_back();
  CHECK(erased_sizes::decode(row).version() == raft_index{});
}

TEST_CASE_METHOD(sized_erasures,
                 "many erased events keep their sum in a row of bounded size",
                 "[storage][erased]") {
  constexpr uint64_t count = 20'000;
  auto bytes_of = [](uint64_t i) { return 50 + i * i % 9'973; };
  std::vector<erased_piece> pieces;
  uint64_t total = 0;
  for (uint64_t i = 0; i < count; ++i) {
    pieces.push_back(piece(2 * i, 2 * i + 1, bytes_of(i)));
    total += bytes_of(i);
    if (pieces.size() == 500)
      erase(std::exchange(pieces, {}));
  }
  CHECK(from(0) == total);
  CHECK(sizes.encode().size() < 8 * erased_sizes::pieces_max);
  int64_t worst = 0;
  for (uint64_t i = 0, left = total; i < count; left -= bytes_of(i++))
    if (i % 97 == 0)
      worst
        = std::max(worst, std::abs(static_cast<int64_t>(from(2 * i) - left)));
  CHECK(std::cmp_less_equal(worst, 2 * total / erased_sizes::pieces_max));
}
