// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/ping/zone_clock.hpp"

#include <algorithm>
#include <chrono>
#include <exception>
#include <string>

#include <date/tz.h>

#include "storage/model/ascii.hpp"

namespace eventd::actors {

namespace {

/// Returns advice for a misspelt name such as "europe/berlin" or "New York".
std::string hint_for(std::string_view name) {
  auto is_same = [](char x, char y) {
    return ascii::lower(x) == ascii::lower(y) || (x == '_' && y == ' ');
  };
  for (const auto& x : date::get_tzdb().zones) {
    std::string_view whole{x.name()};
    auto city = whole.substr(whole.rfind('/') + 1);
    if (std::ranges::equal(whole, name, is_same)
        || std::ranges::equal(city, name, is_same))
      return "did you mean " + x.name() + '?';
  }
  return "use a name of the IANA database, such as Europe/Berlin or UTC";
}

} // namespace

result<zone_clock> zone_clock::find(std::string_view name) {
  if (name == "UTC")
    return zone_clock{};
  std::string hint = "this machine knows only UTC; install tzdata";
  try {
    const auto& zones = date::get_tzdb().zones;
    auto found = std::ranges::find(zones, name, &date::time_zone::name);
    if (found != zones.end()) {
      zone_clock made;
      made.rules_ = &*found;
      made.at(0); // Reads the rules now, so that only this function can fail.
      return made;
    }
    if (!zones.empty())
      hint = hint_for(name);
  } catch (const std::exception&) {
    // There are no zones, or this one cannot be read.
  }
  return failure{ec::not_found,
                 "'" + std::string{name} + "' is not a time zone; " + hint};
}

zone_period zone_clock::at(int64_t utc_s) const {
  if (!rules_)
    return {};
  auto now = date::sys_seconds{std::chrono::seconds{utc_s}};
  auto info = rules_->get_info(now);
  return {info.end.time_since_epoch().count(), info.offset.count()};
}

} // namespace eventd::actors
