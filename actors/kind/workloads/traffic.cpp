// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/workloads/traffic.hpp"

#include <algorithm>

#include "actors/kind/warnings.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

std::vector<traffic_target> targets_of_2019(const json::object& service) {
  auto names = strings_in(find_path(service, "spec.release.revisions"));
  if (names.empty())
    names.emplace_back(string_at(service, "spec.pinned.revisionName"));
  std::ranges::replace(names, "@latest", "");
  if (names.size() == 1)
    return {{names[0]}};
  auto moved = static_cast<uint32_t>(
    std::min<uint64_t>(number_at(service, "spec.release.rolloutPercent"), 100));
  return {{names[0], 100 - moved}, {names[1], moved}};
}

traffic_target read_traffic_target(strict_reader& from, bool is_alone) {
  traffic_target made{from.string("revisionName").value_or("")};
  if (made.revision == "@latest")
    made.revision.clear();
  else if (const auto* x = from.any("latestRevision");
           x && *x != made.revision.empty())
    from.refuse("latestRevision",
                "must be true without a revisionName, and false with one");
  auto percent = from.integer("percent").value_or(is_alone ? 100 : 0);
  if (percent < 0 || percent > 100)
    from.refuse("percent", "must be 0 to 100");
  made.percent = static_cast<uint32_t>(percent);
  made.tag = from.string("tag").value_or("");
  // Exports have these.
  for (const auto* key : {"latestRevision", "url", "configurationName", "name"})
    from.any(key);
  from.done();
  return made;
}

} // namespace

uint32_t percent_of(const traffic_table& table, uint64_t revision) {
  uint32_t sum = 0;
  for (const auto& x : table)
    sum += x.revision == revision ? x.percent : 0;
  return sum;
}

result<std::vector<traffic_target>> read_traffic(const json::object& service) {
  const auto& given = array_at(service, "spec.traffic");
  if (given.empty())
    return targets_of_2019(service);
  if (given.size() > traffic_targets_max)
    return invalid_field("spec.traffic", "can have at most "
                                           + std::to_string(traffic_targets_max)
                                           + " targets");
  auto host_end = '-' + std::string{string_at(service, "metadata.name")};
  std::optional<failure> problem;
  std::vector<traffic_target> made;
  uint32_t sum = 0;
  for (const auto& each : given) {
    auto from = strict_reader::open(
      each, "spec.traffic[" + std::to_string(made.size()) + ']', problem);
    auto x = read_traffic_target(from, given.size() == 1);
    if (!x.tag.empty() && !is_label(x.tag + host_end))
      from.refuse("tag", "its host '" + x.tag + host_end + "' "
                           + std::string{label_rule});
    if (!x.tag.empty() && std::ranges::count(made, x.tag, &traffic_target::tag))
      from.refuse("tag", "another target has the tag '" + x.tag + "', too");
    sum += x.percent;
    made.push_back(std::move(x));
  }
  if (problem)
    return *problem;
  if (sum != 100)
    return invalid_field("spec.traffic", "the percents must add up to 100, not "
                                           + std::to_string(sum));
  return made;
}

std::vector<traffic_target> targets_of(const json::object& service) {
  auto made = read_traffic(service);
  return made ? std::move(*made) : std::vector<traffic_target>(1);
}

void complete_traffic(json::object& service) {
  auto* given = service.if_contains("spec");
  auto* spec = given ? given->if_object() : nullptr;
  if (!spec || spec->contains("release") || spec->contains("pinned")
      || spec->contains("runLatest")
      || !annotation_of(service, "eventd.dev/url").empty())
    return;
  auto& traffic = (*spec)["traffic"];
  if (traffic.is_null() || (traffic.is_array() && says_nothing(traffic)))
    traffic.emplace_array().push_back(json::object{});
  if (auto* all = traffic.if_array())
    for (auto& each : *all)
      if (auto* x = each.if_object()) {
        x->emplace("latestRevision", string_at(*x, "revisionName").empty());
        x->emplace("percent", all->size() == 1 ? 100 : 0);
      }
}

} // namespace eventd::actors
