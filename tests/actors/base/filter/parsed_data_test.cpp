// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/filter/parsed_data.hpp"

#include <atomic>
#include <string>
#include <thread>
#include <vector>

#include <catch2/catch_test_macros.hpp>

#include "actors/base/filter/paced_filter.hpp"
#include "tests/fixtures/test_events.hpp"

namespace eventd::actors {

namespace {

/// Returns events of 8 KB. In the event N, the members `k0` to `k99` all have
/// the value N.
event_batch wide_json_events(uint32_t count) {
  std::string records;
  for (uint32_t i = 0; i < count; ++i) {
    auto data = R"({"text":")" + std::string(7'000, 'a') + '"';
    for (int k = 0; k < 100; ++k)
      data += ",\"k" + std::to_string(k) + "\":" + std::to_string(i);
    tests::add_event(records, std::to_string(i), data + '}');
  }
  return tests::open_events(std::move(records), count);
}

/// The filter N reads its own member, and matches only the event N.
std::vector<paced_filter> filters_on_own_paths(size_t count) {
  std::vector<paced_filter> filters;
  filters.reserve(count);
  for (size_t k = 0; k < count; ++k) {
    auto text = "data.k" + std::to_string(k) + " = " + std::to_string(k);
    filters.emplace_back(event_filter::parse(text).value());
  }
  return filters;
}

/// Copies the events first, as a read from the disk does.
size_t matches_in_own_copy(paced_filter& filter, event_batch events) {
  events.share_buffer(std::make_shared<const std::string>(*events.buffer()));
  size_t matches = 0;
  for (size_t i = 0; i < events.size(); ++i) {
    const log_offset at{i};
    auto verdict = filter.verdict(events[i], at);
    if (!verdict) {
      filter.learn(filter.job_for({events}, at).run());
      verdict = filter.verdict(events[i], at);
    }
    if (verdict == filter_verdict::match)
      ++matches;
  }
  return matches;
}

uint64_t parses_needed_for(const event_batch& event) {
  auto before = data_parses_of_thread();
  CHECK((parse_event_data(event[0]) != nullptr));
  return data_parses_of_thread() - before;
}

} // namespace

TEST_CASE("100 filters on data parse each event once, on whichever thread",
          "[filter]") {
  for (uint32_t count : {1, 150}) { // The batch is too large for one turn.
    auto filters = filters_on_own_paths(100);
    auto events = wide_json_events(count);
    std::atomic<uint64_t> parses = 0;
    std::atomic<size_t> matches = 0;
    std::vector<std::thread> threads(4);
    for (size_t first = 0; first < 4; ++first)
      threads[first] = std::thread{[&, first] {
        for (auto k = first; k < filters.size(); k += 4)
          matches += matches_in_own_copy(filters[k], events);
        parses += data_parses_of_thread();
      }};
    for (auto& thread : threads)
      thread.join();
    CHECK(parses.load() == count);
    CHECK(matches.load() == (count == 1 ? 1U : 100U));
  }
}

TEST_CASE("cached data gives the same verdicts, even if events share an id",
          "[filter]") {
  // On the tape, the large number looks like a string.
  const std::vector<std::string> texts{
    R"({"a":[1.5,"\u00e9"],"n":2449958197289549825})",
    R"({"n":18446744073709551615,"a":[1,"e"]})",
    R"({"n":-1,"a":[null,""]})",
    R"({"n":1)",
    "[7]",
    "7"};
  auto outcomes = [&](bool has_same_id) {
    std::vector<std::pair<filter_verdict, std::string>> all;
    for (const auto* filter :
         {"data.n > 0", "data.a[1] = 'é'", "data.a[0] = 1.5", "data[0] = 7"})
      for (const auto& text : texts) {
        auto event = tests::one_event(
          has_same_id ? "1" : text, text + std::string(200 - text.size(), ' '));
        all.push_back(event_filter::parse(filter)->explain(event[0]));
      }
    return all;
  };
  auto uncached = outcomes(false);
  auto users = filters_on_own_paths(2);
  auto before = data_parses_of_thread();
  CHECK((outcomes(false) == uncached));
  CHECK(data_parses_of_thread() - before == texts.size());
  CHECK((outcomes(true) == uncached));
}

TEST_CASE("the cache of parsed data is bounded, and empty for a lone filter",
          "[filter]") {
  auto users = filters_on_own_paths(2);
  auto event = wide_json_events(1);
  CHECK(parses_needed_for(event) == 1);
  CHECK(parses_needed_for(event) == 0);
  // The cache holds each string twice: as it came, and parsed.
  auto large = '"' + std::string(parsed_data_bytes_max / 64, 'a') + '"';
  for (int i = 1; i <= 32; ++i) {
    CHECK(parses_needed_for(tests::one_event(std::to_string(i), large)) == 1);
    CHECK(parses_needed_for(event) == (i < 32 ? 0U : 1U));
  }
  users.pop_back();
  CHECK(parses_needed_for(event) == 1);
  users = filters_on_own_paths(2);
  CHECK(parses_needed_for(event) == 1);
}

} // namespace eventd::actors
