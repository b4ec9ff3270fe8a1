// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "actors/source/plan.hpp"
#include "actors/source/webhook/authentication.hpp"
#include "actors/source/webhook/providers.hpp"

/// Turns the request of a webhook into an event. Pure.
namespace eventd::actors::webhooks {

struct receiver {
  provider rules; ///< With the user's changes.
  std::vector<secret> secrets = {};
  std::string source = {}; ///< Of its events.
  /// The user has set `spec.id`, so a request without an id causes a warning.
  bool expects_id = false;

  /// Never refuses an authenticated request for its content, because the sender
  /// could only send the same request again.
  hook_answer answer(hook_request request, int64_t now_ms) const;
};

} // namespace eventd::actors::webhooks
