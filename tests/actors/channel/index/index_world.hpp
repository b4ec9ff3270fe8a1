// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <vector>

#include <catch2/catch_test_macros.hpp>

#include "actors/channel/event_hasher.hpp"
#include "actors/channel/index/indexer.hpp"
#include "tests/fixtures/node_fixture.hpp"
#include "tests/fixtures/print.hpp"
#include "tests/fixtures/test_events.hpp"

namespace eventd::tests {

/// A node with a lookup index, whose runs and recent windows are small.
struct index_world : node_fixture {
  index_world() {
    index_tuning = {.run_events = 64, .recent_events = 128};
    tail_bytes = 1 << 12;
    day.dedup_window_ms = 86'400'000;
    day.is_dedup_window_set = true;
  }

  /// Lets time pass in steps, so that each timer is set again.
  void pass(int64_t ms) {
    for (; ms > 0; ms -= actors::index_builder::tick_ms)
      advance(actors::index_builder::tick_ms);
  }

  /// Event N has the id "eN", the type "t" and N % 7, and the subject "s" and N
  /// % 100. Each tenth has no subject.
  static event_batch numbered(uint64_t first, uint64_t count) {
    std::string records;
    for (auto n = first; n < first + count; ++n)
      add_event_about(records, "e" + std::to_string(n),
                      "t" + std::to_string(n % 7),
                      n % 10 == 9 ? "" : "s" + std::to_string(n % 100),
                      std::string(200, 'x'));
    return open_events(std::move(records), static_cast<uint32_t>(count));
  }

  /// Publishes numbered events in batches, and returns how many were new.
  uint64_t send(const actors::channel_info& channel, uint64_t first,
                uint64_t count, uint64_t batch = 50) {
    uint64_t stored = 0;
    for (auto end = first + count; first < end; first += batch) {
      auto answer
        = append(channel, numbered(first, std::min(batch, end - first)));
      REQUIRE(answer.code() == ec::none);
      stored += answer.value().stored;
    }
    return stored;
  }

  /// Returns the offsets of the events that match, and counts those it has
  /// read.
  std::vector<uint64_t> find(const actors::channel_info& channel,
                             const std::string& text, bool uses_index = true,
                             uint32_t page_events = 1'000) {
    auto filter = actors::event_filter::parse(text).value();
    auto range = status(channel);
    actors::read_request what{range.earliest, page_events, 1 << 20, nullptr,
                              uses_index ? lookup_of(filter) : nullptr};
    std::vector<uint64_t> found;
    for (events_read = 0; what.from < range.end;) {
      auto page
        = ask<actors::read_result>(owner(channel), actors::atom::read_v, what);
      REQUIRE(page.code() == ec::none);
      REQUIRE(page.value().next > what.from);
      what.from = page.value().next;
      for (const auto& batch : page.value().batches)
        for (size_t i = 0; i < batch.size(); ++i, ++events_read)
          if (filter.matches(batch[i]))
            found.push_back(batch.first_offset.value + i);
    }
    return found;
  }

  std::string index_folder() const { return dir / "data/index"; }

  actors::channel_settings day;
  uint64_t events_read = 0;
};

} // namespace eventd::tests
