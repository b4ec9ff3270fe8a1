// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/ping/zone_clock.hpp"

#include <algorithm>
#include <chrono>
#include <exception>
#include <fstream>
#include <string>
#include <vector>

#include <date/tz.h>

#include "storage/model/ascii.hpp"

namespace eventd::actors {

namespace {

/// The library takes each file that it does not know for a zone, and aborts if
/// it is none. A tzdata that is newer than the library has such files.
bool is_zone_file(const std::string& name) {
  std::string mark(4, ' ');
  std::ifstream file{"/usr/share/zoneinfo/" + name};
  return file ? file.read(mark.data(), 4) && mark == "TZif"
              : name.find('.') == name.npos;
}

/// Reads the rules of the system's zones on its first call.
const std::vector<const date::time_zone*>& readable_zones() {
  static const auto all = [] {
    std::vector<const date::time_zone*> found;
    try {
      for (const auto& x : date::get_tzdb().zones)
        if (is_zone_file(x.name()))
          found.push_back(&x);
    } catch (const std::exception&) {
      return found; // There are none.
    }
    std::erase_if(found, [](const auto* x) {
      try {
        x->get_info(date::sys_seconds{});
        return false;
      } catch (const std::exception&) {
        return true;
      }
    });
    return found;
  }();
  return all;
}

/// Returns advice for a misspelt name such as "europe/berlin" or "New York".
std::string hint_for(std::string_view name) {
  auto is_same = [](char x, char y) {
    return ascii::lower(x) == ascii::lower(y) || (x == '_' && y == ' ');
  };
  for (const auto* x : readable_zones()) {
    std::string_view whole{x->name()};
    auto city = whole.substr(whole.rfind('/') + 1);
    if (std::ranges::equal(whole, name, is_same)
        || std::ranges::equal(city, name, is_same))
      return "did you mean " + x->name() + '?';
  }
  return "use a name of the IANA database, such as Europe/Berlin or UTC";
}

} // namespace

result<zone_clock> zone_clock::find(std::string_view name) {
  if (name == "UTC")
    return zone_clock{};
  const auto& zones = readable_zones();
  if (auto found = std::ranges::find(zones, name, &date::time_zone::name);
      found != zones.end()) {
    zone_clock made;
    made.rules_ = *found;
    return made;
  }
  auto hint = zones.empty() ? "this machine knows only UTC; install tzdata"
                            : hint_for(name);
  return failure{ec::not_found,
                 "'" + std::string{name} + "' is not a time zone; " + hint};
}

void zone_clock::load_all() {
  readable_zones();
}

zone_period zone_clock::at(int64_t utc_s) const {
  if (!rules_)
    return {};
  auto now = date::sys_seconds{std::chrono::seconds{utc_s}};
  auto info = rules_->get_info(now);
  return {info.end.time_since_epoch().count(), info.offset.count()};
}

} // namespace eventd::actors
