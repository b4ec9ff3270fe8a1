// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/controller/event_recorder.hpp"

#include <algorithm>
#include <array>
#include <functional>

#include "actors/base/object/metadata.hpp"
#include "actors/kind/core/core.hpp"
#include "storage/model/ascii.hpp"
#include "storage/model/calendar.hpp"

namespace eventd::actors {

namespace {

/// Kubernetes names an Event after its object.
std::string name_of_event(const stored_object& about, std::string_view uid,
                          const incident& what) {
  auto x = stable_hash(std::string{uid} + what.reason
                       + (what.is_distinct ? what.message : ""));
  std::string digits;
  for (int shift = 56; shift >= 0; shift -= 8)
    ascii::append_hex(digits, static_cast<unsigned char>(x >> shift));
  // Stored Events have the lowest digit first.
  std::ranges::reverse(digits);
  return std::string{about.name().substr(0, 200)} + '.' + digits;
}

json::object text_of(const resource_kind& kind, const stored_object& about,
                     std::string_view uid, const std::string& name) {
  std::string space{about.namespace_name()};
  return {{"apiVersion", kind.api_version()},
          {"kind", kind.name},
          {"metadata",
           {{"name", name}, {"namespace", space.empty() ? "default" : space}}},
          {"involvedObject",
           {{"apiVersion", about.kind->api_version()},
            {"kind", about.kind->name},
            {"namespace", space},
            {"name", about.name()},
            {"uid", uid}}},
          {"source", {{"component", "eventd"}}},
          {"reportingComponent", "eventd"},
          {"reportingInstance", ""}};
}

/// The reasons of the Events that report lost events. Each has a limit of its
/// own, so that a flood of one cannot remove the others.
constexpr auto loss_reasons = std::to_array<std::string_view>(
  {"EventsDeleted", "EventsLost", "EventsErased", "EventsSkipped",
   "FailedEventsExpired", "Purged"});

struct kept_event {
  uint64_t version = 0;
  std::string key;
  std::string about; ///< The uid of its object.
  size_t newer = 0;  ///< How many newer Events that object has.
};

/// Adds the keys beyond the limit to `gone`. The objects with the most Events
/// lose their oldest ones first.
void add_surplus(std::vector<kept_event>& events,
                 std::vector<std::string>& gone) {
  if (events.size() <= limits::incidents_max)
    return;
  std::ranges::sort(events, std::greater{}, &kept_event::version);
  std::map<std::string, size_t> counts;
  for (auto& event : events)
    event.newer = counts[event.about]++;
  std::ranges::stable_sort(events, {}, &kept_event::newer);
  for (auto i = limits::incidents_max; i < events.size(); ++i)
    gone.push_back(std::move(events[i].key));
}

} // namespace

std::optional<std::pair<std::string, json::object>>
event_recorder::record(const object_table& table, const stored_object& about,
                       const incident& what, int64_t now_ms) {
  auto document = parse_document(about.document());
  if (!about.kind || about.kind == &event_kind || !document)
    return {};
  auto uid = string_at(*document, "metadata.uid");
  auto name = name_of_event(about, uid, what);
  std::string space{about.namespace_name()};
  auto key = event_kind.key(space.empty() ? "default" : space, name);
  auto& last = recorded_[key];
  if (last.written_ms != 0
      && now_ms - last.written_ms < limits::incident_pause_ms) {
    ++last.missed;
    return {};
  }
  auto made = text_of(event_kind, about, uid, name);
  uint64_t count = 1 + std::exchange(last.missed, 0);
  made["firstTimestamp"] = format_time(now_ms);
  auto& meta = made["metadata"].get_object();
  meta["uid"] = "event-" + name;
  meta["creationTimestamp"] = format_time(now_ms);
  if (const auto* row = table.find(key))
    if (auto before = parse_document(row->object->document())) {
      count += number_at(*before, "count");
      for (const auto* field : {"metadata", "firstTimestamp"})
        if (const auto* x = before->if_contains(field))
          made[field] = *x;
    }
  made["lastTimestamp"] = format_time(now_ms);
  made["count"] = count;
  made["type"] = what.is_bad ? "Warning" : "Normal";
  made["reason"] = what.reason;
  made["message"] = what.message.substr(0, 1'000);
  last.written_ms = now_ms;
  return std::pair{std::move(key), std::move(made)};
}

std::vector<std::string> event_recorder::outdated(const object_table& table,
                                                  int64_t now_ms) {
  std::vector<std::string> gone;
  // One list for each reason of a loss, and the last for all other Events.
  std::array<std::vector<kept_event>, loss_reasons.size() + 1> left;
  for (const auto& x : table.list({&event_kind, {}, {}})) {
    auto document = parse_document(x->document());
    auto at = document ? parse_rfc3339(string_at(*document, "lastTimestamp"))
                       : std::nullopt;
    // A client's Event may have no time. Only the limit of the count ends it.
    if (!document || (at && now_ms - *at >= limits::incident_age_max_ms)) {
      gone.push_back(x->key);
      continue;
    }
    auto list = std::ranges::find(loss_reasons, string_at(*document, "reason"))
                - loss_reasons.begin();
    left.at(static_cast<size_t>(list))
      .push_back({x->version, x->key,
                  std::string{string_at(*document, "involvedObject.uid")}});
  }
  for (auto& events : left)
    add_surplus(events, gone);
  for (const auto& key : gone)
    recorded_.erase(key);
  std::erase_if(recorded_, [&](const auto& x) {
    return now_ms - x.second.written_ms > limits::incident_age_max_ms;
  });
  return gone;
}

} // namespace eventd::actors
