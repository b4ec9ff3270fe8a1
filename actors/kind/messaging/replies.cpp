// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/messaging/replies.hpp"

#include "actors/kind/annotations.hpp"

namespace eventd::actors {

namespace {

bool has_webhook_profile(const json::object& document) {
  return annotation_of(document, "eventd.dev/delivery-profile") == "webhook";
}

/// Whether the user has left it to the server what happens to a partner's
/// replies.
bool leaves_replies_open(const json::object& document) {
  return string_at(document, "kind") == "Trigger"
         && has_webhook_profile(document)
         && annotation_of(document, accept_replies_key).empty();
}

bool accepts_replies_by_age(const json::object& document) {
  return leaves_replies_open(document)
         && annotation_of(document, replies_mark_key).empty();
}

} // namespace

bool ignores_replies(const json::object& document) {
  return annotation_of(document, accept_replies_key) == "false"
         || (leaves_replies_open(document)
             && !accepts_replies_by_age(document));
}

void mark_replies(const json::object* old, json::object& trigger) {
  auto* all = trigger["metadata"].as_object().if_contains("annotations");
  if (all == nullptr || !all->is_object())
    return;
  if (leaves_replies_open(trigger) && !(old && accepts_replies_by_age(*old)))
    all->get_object()[replies_mark_key] = "true";
  else
    all->get_object().stable_erase(replies_mark_key);
}

std::string warning_about_replies(const json::object& trigger) {
  if (!accepts_replies_by_age(trigger))
    return {};
  return "an event in the subscriber's answer is published to the Broker, as "
         "before eventd 0.14; once all nodes are upgraded, set "
         + std::string{accept_replies_key}
         + " to \"false\" to ignore it, or to \"true\" to keep that";
}

void show_replies(json::object& document) {
  auto has_target = string_at(document, "kind") == "Trigger"
                    || !object_at(document, "spec.reply").empty();
  auto text = warning_about_replies(document);
  if (!text.empty())
    text.insert(0, "Accepted: ");
  else if (ignores_replies(document))
    text
      = "Ignored, unless " + std::string{accept_replies_key} + " is \"true\"";
  else if (!has_target && has_webhook_profile(document))
    text = "Ignored, because there is no spec.reply";
  if (!text.empty())
    ensure_object(ensure_object(document["status"])["eventd"])["replies"]
      = text;
}

} // namespace eventd::actors
