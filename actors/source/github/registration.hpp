// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>
#include <optional>
#include <string>

#include "actors/source/github/webhook.hpp"
#include "actors/source/plan.hpp"

/// Creates the webhook at GitHub, keeps it up to date, and removes it.
/// https://docs.github.com/en/rest/repos/webhooks
namespace eventd::actors {

/// The webhook that a source wants, and the API that manages it.
struct webhook_registration {
  std::string api; ///< "https://api.github.com", without a slash at its end.
  std::string token;
  std::string url; ///< The source's address. Empty without a public URL.
  webhook_rules rules;
};

/// The mark that has the URL of the webhook in the API.
inline constexpr std::string_view webhook_mark = "webhook";

/// The mark that has the URL to which GitHub redirects calls of the webhook,
/// after the repository was renamed.
inline constexpr std::string_view moved_webhook_mark = "moved webhook";

/// Returns a reader that finds the webhook with the source's URL, or creates
/// it. It checks twice a day, and restores a webhook that somebody has removed
/// or changed.
std::unique_ptr<source_reader>
make_registration(std::shared_ptr<const webhook_registration> wanted,
                  const source_marks& marks);

/// Returns the call that removes the webhook, if the source knows of one.
std::optional<http_call> remove_webhook(const webhook_registration& wanted,
                                        const source_marks& marks);

} // namespace eventd::actors
