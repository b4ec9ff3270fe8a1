// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/ping/tick_spec.hpp"

#include <algorithm>
#include <optional>
#include <string>

#include "actors/kind/sink.hpp"
#include "actors/source/plan.hpp"

namespace eventd::actors {

namespace {

/// Removes a prefix such as "CRON_TZ=Europe/Berlin", and returns the zone.
std::optional<std::string_view> take_zone(std::string_view& text) {
  for (std::string_view prefix : {"CRON_TZ=", "TZ="}) {
    if (!text.starts_with(prefix))
      continue;
    auto end = std::min(text.find(' '), text.size());
    auto name = text.substr(prefix.size(), end - prefix.size());
    text.remove_prefix(end);
    return name;
  }
  return {};
}

} // namespace

tick_spec read_ticks(const json::object& document, strict_reader& spec,
                     std::string_view plural) {
  tick_spec made;
  made.uid = string_at(document, "metadata.uid");
  made.event.source = path_of_source(document, plural);
  auto whole = spec.string("schedule").value_or("");
  auto zone = spec.string("timezone").value_or("");
  std::string_view text{whole};
  auto own_zone = take_zone(text);
  if (own_zone && !zone.empty())
    spec.refuse("timezone", "is in the schedule, too; set only one of them");
  if (own_zone)
    zone = *own_zone;
  if (zone.empty())
    zone = "UTC";
  if (auto found = zone_clock::find(zone))
    made.zone = *found;
  else
    spec.refuse(own_zone ? "schedule" : "timezone", found.error().detail);
  if (auto times = parse_cron(text))
    made.times = *times;
  else
    spec.refuse("schedule", times.error().detail);
  made.schedule = "CRON_TZ=" + zone + ' ' + std::string{text};
  return made;
}

void check_data_size(strict_reader& spec, std::string_view key,
                     std::string_view data) {
  if (data.size() > tick_data_max)
    spec.refuse(key, "has " + std::to_string(data.size())
                       + " bytes; it can have at most "
                       + std::to_string(tick_data_max));
}

result<std::shared_ptr<const source_plan>>
plan_of(const result<tick_spec>& spec) {
  if (!spec)
    return failure{ec::invalid_resource, spec.error().detail,
                   because{"InvalidSpec"}};
  return make_tick_plan(*spec);
}

} // namespace eventd::actors
