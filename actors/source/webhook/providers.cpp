// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/source/webhook/providers.hpp"

#include <algorithm>

namespace eventd::actors::webhooks {

namespace {

/// Stripe's documentation, "Receive Stripe events in your webhook endpoint".
provider stripe() {
  return {.name = "stripe",
          .authentication = {.kind = proof::signature,
                             .headers = {"Stripe-Signature"},
                             .signed_text = "{timestamp}.{body}",
                             .prefix = "v1="},
          .id = {.fields = {"id"}},
          .type = {.fields = {"type"}},
          .subject = {.fields = {"data.object.id", "related_object.id"}}};
}

/// Shopify's documentation, "Deliver webhooks through HTTPS". The id is not
/// X-Shopify-Event-Id, because webhooks of different topics can share that.
provider shopify() {
  return {.name = "shopify",
          .authentication
          = {.kind = proof::signature, .headers = {"X-Shopify-Hmac-Sha256"}},
          .id = {.headers = {"X-Shopify-Webhook-Id"}},
          .type = {.headers = {"X-Shopify-Topic"}},
          .subject = {.fields = {"id"}},
          .extension_name = "shopdomain",
          .extension = {.headers = {"X-Shopify-Shop-Domain"}}};
}

/// GitLab's documentation, "Webhooks". The id is not X-Gitlab-Event-UUID,
/// because recursive webhooks share that.
provider gitlab() {
  return {
    .name = "gitlab",
    .authentication
    = {.kind = proof::token, .headers = {"X-Gitlab-Token"}, .may_sign = true},
    .id = {.headers = {"Idempotency-Key", "webhook-id"}},
    .type
    = {.fields = {"object_kind", "event_name"}, .headers = {"X-Gitlab-Event"}},
    .subject = {.fields = {"project.path_with_namespace"}}};
}

/// Slack's documentation, "Verifying requests from Slack". Each list names the
/// field of the Events API first, then those of interactions and commands.
provider slack() {
  return {.name = "slack",
          .authentication
          = {.kind = proof::signature,
             .headers = {"X-Slack-Signature"},
             .signed_text = "v0:{timestamp}:{body}",
             .prefix = "v0=",
             .timestamp_headers = {"X-Slack-Request-Timestamp"}},
          .id = {.fields = {"event_id", "trigger_id"}},
          .type = {.fields = {"event.type", "type", "command"}},
          .subject = {.fields = {"event.channel", "channel.id", "channel_id"}},
          .has_challenge = true};
}

/// Standard Webhooks 1.0. Svix sends the same under its own names.
provider standard() {
  const names ids{"webhook-id", "svix-id"};
  return {.name = "standard",
          .authentication
          = {.kind = proof::signature,
             .headers = {"webhook-signature", "svix-signature"},
             .signed_text = "{id}.{timestamp}.{body}",
             .prefix = "v1,",
             .separators = " ",
             .timestamp_headers = {"webhook-timestamp", "svix-timestamp"},
             .id_headers = ids,
             .has_encoded_keys = true},
          .id = {.headers = ids},
          .type = {.fields = {"type"}}};
}

/// The id is not the body's `id`: that is often the id of an order or a user,
/// and all later events about it would be dropped as duplicates.
provider generic(std::string_view name, scheme authentication) {
  return {.name = name,
          .authentication = std::move(authentication),
          .id = {.headers = {"Idempotency-Key", "webhook-id"}},
          .type = {.fields = {"type"}}};
}

} // namespace

const provider* provider_named(std::string_view name) {
  static const std::vector<provider> all{
    stripe(),
    shopify(),
    gitlab(),
    slack(),
    standard(),
    generic("hmac", {proof::signature, {"X-Signature"}}),
    generic("token", {proof::token, {"Authorization"}}),
    generic("none", {})};
  auto found = std::ranges::find(all, name, &provider::name);
  return found == all.end() ? nullptr : &*found;
}

} // namespace eventd::actors::webhooks
