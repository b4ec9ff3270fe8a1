// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "actors/source/ping/cron.hpp"

using namespace eventd::actors;

/// Called by libFuzzer with each input: a schedule. Its next tick is later, and
/// is the same from any moment before it, also when the clocks are changed.
extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  auto times = parse_cron({reinterpret_cast<const char*>(data), size});
  if (!times)
    return 0;
  static const auto berlin = zone_clock::find("Europe/Berlin").value();
  constexpr int64_t before_spring_s = 1'711'845'000;
  constexpr int64_t before_autumn_s = 1'729'989'000;
  for (const auto& zone : {zone_clock{}, berlin})
    for (auto now_s : {before_spring_s, before_autumn_s})
      if (auto tick_s = next_tick(*times, zone, now_s))
        if (*tick_s <= now_s || next_tick(*times, zone, *tick_s - 1) != tick_s)
          std::abort();
  return 0;
}
