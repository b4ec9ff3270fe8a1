// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>
#include <optional>
#include <string>

#include "actors/source/github/webhook.hpp"
#include "actors/source/plan.hpp"

/// Creates the webhook at GitHub, keeps it as the source wants it, and removes
/// it. https://docs.github.com/en/rest/repos/webhooks
namespace eventd::actors {

/// Where the webhook is to be, and what it is to do.
struct webhook_registration {
  std::string api; ///< "https://api.github.com", without a slash at its end.
  std::string token;
  std::string url; ///< Of the source; empty: there is no public URL.
  webhook_rules rules;
};

/// The mark that has the URL of the webhook in the API.
inline constexpr std::string_view webhook_mark = "webhook";

/// The mark that has the URL to which GitHub redirects calls of the webhook,
/// after the repository was renamed.
inline constexpr std::string_view moved_webhook_mark = "moved webhook";

/// Finds the webhook with the source's URL, or creates it. It looks again twice
/// a day: a webhook that somebody removed or changed is restored.
std::unique_ptr<source_lane>
make_registration(std::shared_ptr<const webhook_registration> wanted,
                  const source_marks& marks);

/// Removes the webhook; none: there is none that this source knows of.
std::optional<http_call> remove_webhook(const webhook_registration& wanted,
                                        const source_marks& marks);

} // namespace eventd::actors
