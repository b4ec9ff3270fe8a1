// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/ping/zone_clock.hpp"

#include <algorithm>
#include <chrono>
#include <exception>
#include <fstream>
#include <optional>
#include <sstream>
#include <string>
#include <vector>

#include <date/tz.h>

// Without this, C++20 finds the name in two namespaces when it reads ptz.h.
namespace Posix { // NOLINT(readability-identifier-naming)
using date::hh_mm_ss;
}

#include <date/ptz.h>

#include "storage/model/ascii.hpp"

namespace eventd::actors {

/// A zone file lists the changes up to some year, often 2037. Its last line has
/// the rule for all later years (RFC 8536 section 3.3).
struct zone_rules {
  const date::time_zone* listed = nullptr;
  std::optional<Posix::time_zone> final_rule = {};
  /// Greenland's summer time begins at -1:00, which the library cannot read. So
  /// the rule has 0:00, and this is the difference.
  std::chrono::hours summer_lead{0};

  const std::string& name() const { return listed->name(); }
};

namespace {

/// Returns none if the file is not a zone. The library treats every unknown
/// file as a zone, and aborts if it is not one. A tzdata that is newer than the
/// library has such files.
std::optional<std::string> last_line_of_zone(const std::string& name) {
  std::ifstream file{"/usr/share/zoneinfo/" + name, std::ios::binary};
  if (!file)
    return name.find('.') == name.npos ? std::optional{std::string{}}
                                       : std::nullopt;
  // Each start reads all zones, and an iterator would go byte by byte.
  auto bytes = (std::ostringstream{} << file.rdbuf()).str();
  if (!bytes.starts_with("TZif"))
    return {};
  bytes.pop_back();
  return bytes.substr(bytes.rfind('\n') + 1);
}

/// The library throws if it cannot read a zone or a rule.
void add_zone(std::vector<zone_rules>& all, const date::time_zone& zone,
              std::string rule) {
  try {
    zone.get_info(date::sys_seconds{});
    auto& added = all.emplace_back(zone_rules{&zone});
    if (auto at = rule.find("/-"); at < rule.rfind(',')) {
      added.summer_lead = std::chrono::hours{std::stoi(rule.substr(at + 2))};
      rule.replace(at + 1, rule.rfind(',') - at - 1, "0");
    }
    if (rule.find(',') != rule.npos)
      added.final_rule.emplace(rule);
  } catch (const std::exception&) {
    return;
  }
}

/// Reads the rules of the system's zones on its first call.
const std::vector<zone_rules>& readable_zones() {
  static const auto all = [] {
    std::vector<zone_rules> found;
    try {
      for (const auto& zone : date::get_tzdb().zones)
        if (auto rule = last_line_of_zone(zone.name()))
          add_zone(found, zone, std::move(*rule));
    } catch (const std::exception&) {
      return found; // There are none.
    }
    return found;
  }();
  return all;
}

/// Returns advice for a misspelt name such as "europe/berlin" or "New York".
std::string hint_for(std::string_view name) {
  auto is_same = [](char x, char y) {
    return ascii::lower(x) == ascii::lower(y) || (x == '_' && y == ' ');
  };
  for (const auto& zone : readable_zones()) {
    std::string_view whole{zone.name()};
    auto city = whole.substr(whole.rfind('/') + 1);
    if (std::ranges::equal(whole, name, is_same)
        || std::ranges::equal(city, name, is_same))
      return "did you mean " + zone.name() + '?';
  }
  return "use a name of the IANA database, such as Europe/Berlin or UTC";
}

} // namespace

result<zone_clock> zone_clock::find(std::string_view name) {
  if (name == "UTC")
    return zone_clock{};
  const auto& zones = readable_zones();
  if (auto found = std::ranges::find(zones, name, &zone_rules::name);
      found != zones.end()) {
    zone_clock clock;
    clock.rules_ = &*found;
    return clock;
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
  auto info = rules_->listed->get_info(now);
  constexpr date::sys_days never{date::year{10'000} / 1 / 1};
  if (const auto& rule = rules_->final_rule; rule && info.end > never) {
    info = rule->get_info(now);
    if (info.save.count() == 0) {
      auto summer = info.end;
      info.end -= rules_->summer_lead;
      if (now >= info.end)
        info = rule->get_info(summer);
    }
  }
  return {info.end.time_since_epoch().count(), info.offset.count()};
}

} // namespace eventd::actors
