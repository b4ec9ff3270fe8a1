// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/messaging/retention.hpp"

#include <algorithm>
#include <array>

#include "actors/base/object/duration.hpp"
#include "actors/kind/messaging/channel.hpp"
#include "storage/model/limits.hpp"

namespace eventd::actors {

namespace {

namespace retention_parts {

constexpr std::string_view age_key = "eventd.dev/retention-age";

struct limit {
  std::string_view key;
  uint64_t retention_limits::* value;
};

constexpr auto all_limits = std::to_array<limit>({
  {age_key, &retention_limits::age_ms},
  {"eventd.dev/retention-bytes", &retention_limits::bytes},
  {"eventd.dev/retention-events", &retention_limits::events},
});

bool keeps_less(uint64_t limit, uint64_t other) {
  return limit != 0 && (other == 0 || limit < other);
}

/// A flow's other annotations are for its Subscriptions.
result<channel_manifest> read_as_channel(const json::object& flow) {
  json::object options;
  for (const auto& [key, value] : object_at(flow, "metadata.annotations"))
    if (key.starts_with("eventd.dev/retention-")
        || key == "eventd.dev/durability")
      options[key] = value;
  json::object channel;
  set_annotations(channel, options);
  return read_channel(channel);
}

/// Knative's channels in Kafka and NATS have limits in their spec.
/// @returns whether this one has an age there
bool add_limits_of_spec(const json::object& document,
                        retention_limits& limits) {
  const auto& spec = find_path(document, "spec.channelTemplate")
                       ? object_at(document, "spec.channelTemplate.spec")
                       : object_at(document, "spec");
  const auto& stream = object_at(spec, "stream.config");
  if (stream.contains("maxBytes"))
    limits.bytes = number_at(stream, "maxBytes");
  for (const auto* key : {"maxMsgs", "maxMsgsPerSubject"})
    if (keeps_less(number_at(stream, key), limits.events))
      limits.events = number_at(stream, key);
  if (auto ms = parse_duration(string_at(spec, "retentionDuration")))
    limits.age_ms = static_cast<uint64_t>(*ms);
  else if (auto ns = parse_go_duration(string_at(stream, "maxAge")))
    limits.age_ms = static_cast<uint64_t>(*ns / 1'000'000);
  else
    return false;
  return true;
}

} // namespace retention_parts

} // namespace

bool is_protected(const json::object& document) {
  return annotation_of(document, protect_key) == "true";
}

bool is_protected(const stored_object& object) {
  if (!object.kind || !object.kind->has_log()
      || object.document().find(protect_key) == std::string::npos)
    return false;
  auto document = parse_document(object.document());
  return document && is_protected(*document);
}

failure refusal_by_protection(const stored_object& object,
                              std::string_view refused) {
  return {ec::forbidden, title_of(object) + " is protected, so "
                           + std::string{refused}
                           + "; to lift the protection, set its annotation "
                           + std::string{protect_key} + " to \"false\" first"};
}

std::string title_of(const stored_object& object) {
  std::string space{object.namespace_name()};
  return std::string{object.kind->name} + " '" + space
         + (space.empty() ? "" : "/") + std::string{object.name()} + "'";
}

bool retention_limits::is_shorter_than(const retention_limits& other) const {
  using namespace retention_parts;
  return copies > other.copies
         || (is_stricter_than(other) && age_ms <= other.age_ms)
         || std::ranges::any_of(all_limits, [&](const auto& each) {
              return keeps_less(this->*each.value, other.*each.value);
            });
}

retention_limits retention_of(const resource_kind& kind,
                              const json::object& document) {
  auto manifest = kind.read_log ? kind.read_log(document)
                                : retention_parts::read_as_channel(document);
  if (!manifest)
    return {};
  const auto& settings = manifest->settings;
  retention_limits found{static_cast<uint64_t>(settings.retention_age_ms),
                         settings.retention_bytes, settings.retention_events,
                         settings.copies, settings.is_age_default};
  if (manifest->in_memory && found.bytes == 0)
    found.bytes = limits::memory_channel_bytes_default;
  if (find_path(document, "status.eventd.engine")) {
    retention_parts::add_limits_of_spec(document, found);
    found.waits = false;
  }
  return found;
}

bool names_an_age(const json::object& document) {
  retention_limits unused;
  return !annotation_of(document, retention_parts::age_key).empty()
         || retention_parts::add_limits_of_spec(document, unused);
}

json::object omitted_limits(const resource_kind& old_kind,
                            const json::object& old, const resource_kind& kind,
                            const json::object& given) {
  const auto& had = object_at(old, "metadata.annotations");
  const auto& has = object_at(given, "metadata.annotations");
  json::object omitted;
  for (auto [key, value] : retention_parts::all_limits)
    if (had.contains(key) && !has.contains(key)
        && retention_parts::keeps_less(retention_of(kind, given).*value,
                                       retention_of(old_kind, old).*value))
      omitted[key] = had.at(key);
  return omitted;
}

json::object omitted_safeguards(const resource_kind& kind,
                                const json::object& old,
                                const json::object& given) {
  auto omitted = omitted_limits(kind, old, kind, given);
  if (is_protected(old) && annotation_of(given, protect_key).empty())
    omitted[protect_key] = "true";
  return omitted;
}

void set_annotations(json::object& document, const json::object& annotations) {
  for (const auto& [key, value] : annotations)
    ensure_object(ensure_object(document["metadata"])["annotations"])[key]
      = value;
}

bool has_newer_retention_form(const json::object& document) {
  return !annotation_of(document, protect_key).empty()
         || !annotation_of(document, retention_parts::age_key, "P")
               .starts_with('P')
         || !annotation_of(document, "eventd.dev/dedup-window", "P")
               .starts_with('P');
}

void show_retention(json::object& document, const retention_limits& limits) {
  auto& own = ensure_object(ensure_object(document["status"])["eventd"]);
  if (own.contains("retentionAge"))
    return;
  own["retentionAge"]
    = limits.age_ms == 0 ? "forever"
                         : to_iso_duration(static_cast<int64_t>(limits.age_ms));
  if (limits.bytes != 0)
    own["retentionBytes"] = limits.bytes;
  if (limits.events != 0)
    own["retentionEvents"] = limits.events;
}

void show_retention(const resource_kind& kind, json::object& document) {
  auto has_log = kind.read_log ? find_path(document, "status.eventd.id")
                               : find_path(document, "status.conditions");
  if (!has_log)
    return;
  if (!find_path(document, "status.eventd.engine") || has_moved(document)
      || names_an_age(document))
    show_retention(document, retention_of(kind, document));
}

} // namespace eventd::actors
