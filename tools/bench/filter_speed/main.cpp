// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <ctime>
#include <iostream>

#include "actors/base/filter/filter.hpp"

/// Evaluates a filter for a second of processor time. Each line of the input is
/// an event: its id, source, type, subject and data, with tabs between them.
/// Prints events per second, and how many events of the input match.
int main(int argc, char** argv) {
  using namespace eventd;
  auto filter = actors::event_filter::parse(argc == 2 ? argv[1] : "");
  if (!filter) {
    std::cerr << filter.error().detail << "\nusage: filter-speed FILTER\n";
    return 2;
  }
  auto records = std::make_shared<std::string>();
  uint32_t count = 0;
  for (std::string text; std::cin.peek() != EOF; ++count) {
    event_writer out{*records, spec_version::v1_0, data_kind::json, 4};
    for (const auto* name : {"id", "source", "type", "subject"}) {
      std::getline(std::cin, text, '\t');
      out.attribute({name, text, {}, {}});
    }
    std::getline(std::cin, text);
    out.data(text);
  }
  auto batch = event_batch::open(records, 0, count).value();
  std::vector<event_view> events(count);
  for (size_t i = 0; i < count; ++i)
    events[i] = batch[i];
  uint64_t done = 0;
  uint64_t matches = 0;
  for (auto end = std::clock() + CLOCKS_PER_SEC; std::clock() < end;) {
    matches = 0;
    for (const auto& x : events)
      matches += filter->matches(x);
    done += count;
  }
  std::cout << done << ' ' << matches << '\n';
}
