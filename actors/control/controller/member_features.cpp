// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/controller/member_features.hpp"

#include "actors/base/object/metadata.hpp"
#include "actors/base/protocol/features.hpp"
#include "actors/kind/flows/part_numbers.hpp"
#include "actors/kind/messaging/replies.hpp"
#include "actors/kind/messaging/retention.hpp"
#include "actors/kind/queues/queues.hpp"
#include "actors/objects/store/edit.hpp"

namespace eventd::actors {

result<void> fit_members(const member_versions& members,
                         const resource_kind& kind, json::object& document) {
  if (object_at(document, "status.eventd").contains(step_numbers_key))
    return members.all_speak(feature::v0_15, "steps that move in their list");
  if (object_at(document, "status.eventd").contains(branch_numbers_key))
    return members.all_speak(feature::safe_edits,
                             "branches that move in their list");
  if (kind.has_log() && has_newer_retention_form(document))
    return members.all_speak(feature::safe_edits,
                             "protections, or durations other than ISO 8601");
  if (!annotation_of(document, accept_replies_key).empty())
    return members.all_speak(feature::strangers,
                             std::string{accept_replies_key});
  if (annotation_of(document, "eventd.dev/start").find('=') != std::string::npos
      && !annotation_of(document, "eventd.dev/start").starts_with("group:"))
    return members.all_speak(feature::start_offsets,
                             "a start with an offset for each partition");
  if (kind.name == "WebhookSource" && find_path(document, "spec.partitionKey"))
    return members.all_speak(feature::strangers, "spec.partitionKey");
  for (auto key : {"eventd.dev/headers-secret", "eventd.dev/delivery-profile"})
    if (object_at(document, "metadata.annotations").contains(key))
      return members.all_speak(feature::webhooks, key);
  if (&kind == &queue_kind
      && find_path(document, "spec.arguments.x-max-priority"))
    return members.all_speak(feature::amqp_management, "x-max-priority");
  if (!annotation_of(document, copies_key).empty())
    return members.all_speak(feature::overdraft, copies_key);
  if (annotation_of(document, exchange_key("type")) == delayed_exchange_type)
    return members.all_speak(feature::delayed_events, "delayed exchanges");
  if (!annotation_of(document, exchange_key("type")).empty())
    return members.all_speak(queue_kind.since, "exchanges");
  if (auto form = newer_form_in(document); !form.empty())
    return members.all_speak(feature::engines, form);
  if (annotation_of(document, "eventd.dev/start").starts_with("group:")
      || !annotation_of(document, "eventd.dev/partitions").empty())
    return members.all_speak(feature::engines, "engines");
  if (object_at(document, "metadata.annotations").contains("eventd.dev/mode"))
    return members.all_speak(feature::groups, "groups");
  for (auto key : {"eventd.dev/token-secret", "eventd.dev/signing-secret"})
    if (object_at(document, "metadata.annotations").contains(key))
      return members.all_speak(feature::groups, key);
  if (object_at(document, "metadata.annotations").contains("eventd.dev/filter"))
    return members.all_speak(feature::filters, "filters");
  auto all = members.all_speak(feature::objects, "finalizers and owners");
  if (all)
    return {};
  if (!is_old_protocol_safe(document))
    return all;
  document["metadata"].get_object().erase("managedFields");
  return {};
}

} // namespace eventd::actors
