// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <cstdint>
#include <iostream>
#include <string>

#include "actors/source/ping/cron.hpp"

/// Prints when schedules come due, for the comparison with another program:
/// ticks.test.mjs. Each line of the input is "FROM UNTIL ZONE EXPRESSION", with
/// times in seconds since 1970; each line of the output has the ticks after
/// FROM and up to UNTIL.
int main() {
  using namespace eventd::actors;
  int64_t from = 0;
  int64_t until = 0;
  std::string zone_name;
  std::string expression;
  while (std::cin >> from >> until >> zone_name
         && std::getline(std::cin, expression)) {
    auto zone = zone_clock::find(zone_name);
    auto times = parse_cron(expression);
    if (!zone || !times) {
      std::cerr << (zone ? times.error() : zone.error()).detail << '\n';
      return 1;
    }
    auto tick = next_tick(*times, *zone, from);
    for (; tick && *tick <= until; tick = next_tick(*times, *zone, *tick))
      std::cout << *tick << ' ';
    std::cout << '\n';
  }
}
