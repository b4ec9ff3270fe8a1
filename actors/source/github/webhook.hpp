// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "actors/source/plan.hpp"

/// Turns the requests of a GitHub webhook into events. Pure.
namespace eventd::actors {

/// Which requests a source accepts.
struct webhook_rules {
  std::string owner;
  std::string repository;               ///< If empty, all of the owner's.
  std::vector<std::string> event_types; ///< Such as "push", or "*" for all.
  std::string secret;                   ///< Not empty.

  /// Returns "octokit/rest.js" or "octokit", as the user wrote it.
  std::string origin() const;
};

/// Return the `type` and the `source` of the events.
std::string github_event_type(std::string_view event);
std::string github_event_source(const webhook_rules& rules);

/// Returns the value that `X-Hub-Signature-256` must have: "sha256=" and 64 hex
/// digits. If OpenSSL cannot use the secret, it returns an empty text, which
/// matches no request.
std::string signature_of(std::string_view body, std::string_view secret);

/// Checks a request and makes its event. The answer contains neither the secret
/// nor a signature.
/// @param marks those of earlier answers. They hold GitHub's id of the
///   repository or organization, which stays the same if it is renamed.
hook_answer answer_webhook(const webhook_rules& rules,
                           const hook_request& request, int64_t now_ms,
                           const source_marks& marks = {});

} // namespace eventd::actors
