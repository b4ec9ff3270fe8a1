// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/audited_changes.hpp"

#include <array>

#include <boost/json/serialize.hpp>

#include "actors/base/object/document.hpp"
#include "actors/base/text/debug_log.hpp"

namespace eventd::runtime::access {

namespace {

/// A longer value is left out, so that a few changes cannot fill the log.
constexpr size_t audited_value_bytes_max = 2'048;

struct audited_field {
  std::string_view what;
  std::string_view field; ///< A path, or an annotation if it has a slash.
  std::string_view only_kind = {};
};

constexpr auto audited_fields = std::to_array<audited_field>({
  {"protection", "eventd.dev/protect"},
  {"retention", "eventd.dev/retention-age"},
  {"retention", "eventd.dev/retention-bytes"},
  {"retention", "eventd.dev/retention-events"},
  {"retention", "eventd.dev/durability"},
  {"retention", "spec.retentionDuration"},
  {"retention", "spec.channelTemplate.spec.retentionDuration"},
  {"retention", "spec.arguments", "Queue"},
  {"retention", "spec.definition", "QueuePolicy"},
  {"retention", "spec.pattern", "QueuePolicy"},
  {"filter", "eventd.dev/filter"},
  {"filter", "spec.bindings"},
  {"filter", "spec.filter"},
  {"filter", "spec.filters"},
  {"destination", "eventd.dev/url"},
  {"destination", "spec.subscriber"},
  {"destination", "spec.reply"},
  {"destination", "spec.sink"},
  {"destination", "spec.delivery.deadLetterSink"},
  {"destination", "spec.steps"},
  {"destination", "spec.branches"},
  {"destination", "spec.externalName"},
  {"destination", "spec.bootstrapServers", "KafkaSink"},
  {"destination", "spec.rabbitmqClusterReference", "RabbitmqSink"},
  {"permission", "metadata.labels", "ClusterRole"}, // They aggregate roles.
  {"permission", "rules"},
  {"permission", "aggregationRule"},
  {"permission", "roleRef"},
  {"permission", "subjects"},
  {"permission", "spec.tags"},
  {"permission", "spec.permissions"},
  {"permission", "spec.topicPermissions"},
});

boost::json::value audited_value(const boost::json::object& document,
                                 std::string_view field) {
  const auto* found
    = field.contains('/')
        ? actors::object_at(document, "metadata.annotations").if_contains(field)
        : actors::find_path(document, field);
  return found ? *found : nullptr;
}

/// The parser has bounded the depth of the document.
void shorten_urls(boost::json::value& value) {
  if (value.is_string())
    value = without_url_secrets(value.get_string());
  if (auto* list = value.if_array())
    for (auto& item : *list)
      shorten_urls(item);
  if (auto* members = value.if_object()) {
    members->erase("CACerts");
    // Beside a `ref`, it is only a path, which may be the secret.
    if (members->contains("ref") && members->contains("uri"))
      (*members)["uri"] = "...";
    for (auto& member : *members)
      shorten_urls(member.value());
  }
}

} // namespace

std::string describe_changes(std::string_view before, std::string_view after) {
  namespace json = boost::json;
  auto old_document = actors::parse_document(before.empty() ? "{}" : before);
  auto new_document = actors::parse_document(after.empty() ? "{}" : after);
  if (!old_document || !new_document)
    return "";
  json::array all;
  auto kind
    = actors::string_at(after.empty() ? *old_document : *new_document, "kind");
  for (const auto& [what, field, only_kind] : audited_fields) {
    auto was = audited_value(*old_document, field);
    auto now = audited_value(*new_document, field);
    if (was == now || (!only_kind.empty() && only_kind != kind))
      continue;
    if (what == "destination") {
      shorten_urls(was);
      shorten_urls(now);
    }
    json::object change{{"what", what}, {"field", field}};
    for (auto [name, value] : {std::pair{"old", &was}, {"new", &now}})
      if (what != "filter" && was != now
          && json::serialize(*value).size() <= audited_value_bytes_max)
        change[name] = *value;
    all.push_back(std::move(change));
  }
  return all.empty() ? "" : json::serialize(all);
}

} // namespace eventd::runtime::access
