// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/channel/failed_runs.hpp"

#include <map>
#include <random>

#include <catch2/catch_test_macros.hpp>

using namespace eventd;
using namespace eventd::actors;

namespace {

/// Applies the changes to the stored rows, and loads those.
failed_runs stored_again(failed_runs& runs, std::vector<std::string>& rows) {
  for (auto& [number, bytes] : runs.take_changes()) {
    rows.resize(std::max(rows.size(), number + 1));
    rows[number] = std::move(bytes);
  }
  failed_runs loaded;
  for (size_t i = 0; i < rows.size() && !rows[i].empty(); ++i)
    REQUIRE(loaded.load(rows[i]));
  return loaded;
}

} // namespace

TEST_CASE("runs of failed events have fixed bytes, and damage is refused",
          "[actors][channel]") {
  std::vector<failed_run> runs{{3, 5, 2'000}, {9, 10, 2'000, 7, true, true}};
  std::string bytes{"\x01\x03\x02\x04\x02\x04\x01\x0b\x07"};
  CHECK(encode_failed_runs(runs) == bytes);
  CHECK(decode_failed_runs(bytes).value() == runs);
  CHECK_FALSE(decode_failed_runs(bytes.substr(0, bytes.size() - 1)));
  CHECK_FALSE(decode_failed_runs("\x02"));
}

TEST_CASE("consecutive failures take a few bytes", "[actors][channel]") {
  failed_runs runs;
  for (uint64_t at = 0; at < 100'000; ++at)
    REQUIRE(runs.put({at, at + 1, static_cast<int64_t>(at / 10)}));
  size_t bytes = 0;
  for (const auto& [number, row] : runs.take_changes())
    bytes += row.size();
  CHECK(runs.size() == 100'000);
  CHECK(bytes < 100);
}

TEST_CASE("runs have the same events as a map, also when they are loaded",
          "[actors][channel]") {
  std::seed_seq seed{1};
  std::minstd_rand random{seed};
  failed_runs runs;
  std::vector<std::string> rows;
  std::map<uint64_t, failed_run> model;
  size_t pages_max = 0;
  for (int step = 0; step < 6'000; ++step) {
    uint64_t first = random() % 8'000;
    auto end = first + random() % 20;
    auto removes = random() % 2 == 0;
    if (random() % 20 != 0) {
      failed_run event{first, first + 1, 1'000, random() % 2};
      REQUIRE(runs.put(model[first] = event));
    } else {
      runs.edit(first, end, [&](const failed_run& run, auto& out) {
        if (!removes)
          out.emplace_back(run).is_retrying = true;
      });
      for (auto x = model.lower_bound(first); x != model.lower_bound(end);) {
        x->second.is_retrying = true;
        x = removes ? model.erase(x) : std::next(x);
      }
    }
    if (step % 500 != 499)
      continue;
    runs = stored_again(runs, rows);
    pages_max = std::max(pages_max, runs.pages());
    std::vector<failed_run> all;
    std::vector<failed_run> retrying;
    for (const auto& [offset, event] : model) {
      if (offset >= first && all.size() < 700)
        all.push_back(event);
      if (event.is_retrying)
        retrying.push_back(event);
    }
    CHECK(runs.size() == model.size());
    CHECK(runs.first() == model.begin()->first);
    CHECK(runs.retrying() == retrying.size());
    CHECK(runs.list(first, UINT64_MAX, 700) == all);
    CHECK(runs.list(0, UINT64_MAX, SIZE_MAX, true) == retrying);
  }
  CHECK(pages_max > 2);
}
