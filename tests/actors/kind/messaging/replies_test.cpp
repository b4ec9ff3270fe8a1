// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/messaging/replies.hpp"

#include <catch2/catch_test_macros.hpp>

using namespace eventd::actors;

static json::object partner_trigger(const char* accepts = nullptr) {
  json::object annotations{{"eventd.dev/delivery-profile", "webhook"}};
  if (accepts != nullptr)
    annotations[accept_replies_key] = accepts;
  return {{"kind", "Trigger"}, {"metadata", {{"annotations", annotations}}}};
}

static json::object stored_after(const json::object* old, json::object next) {
  mark_replies(old, next);
  return next;
}

TEST_CASE(
  "only a Trigger of 0.13, or an annotation, accepts a partner's replies",
  "[kind][trigger]") {
  const auto old = partner_trigger();
  const auto fresh = stored_after(nullptr, partner_trigger());
  const auto open = stored_after(&fresh, partner_trigger("true"));
  CHECK((ignores_replies(fresh) && warning_about_replies(fresh).empty()));
  CHECK((!ignores_replies(open) && warning_about_replies(open).empty()));
  CHECK(stored_after(&fresh, partner_trigger()) == fresh);
  CHECK(stored_after(&open, partner_trigger()) == fresh);
  CHECK(stored_after(&old, partner_trigger()) == old);
  CHECK((!ignores_replies(old) && !warning_about_replies(old).empty()));
  CHECK(ignores_replies(stored_after(&old, partner_trigger("false"))));
}
