// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/base/protocol/sources.hpp"
#include "actors/source/webhook/providers.hpp"
#include "storage/model/error.hpp"

/// Checks the signature or the token of a webhook. Pure.
namespace eventd::actors::webhooks {

/// A signed time may be this far from the node's clock, as in the libraries of
/// Stripe, Slack and Standard Webhooks.
inline constexpr int64_t tolerance_s = 300;

struct secret {
  std::string bytes;
  bool is_public_key = false; ///< Of Ed25519.
};

/// Returns the HMAC of the parts. If OpenSSL fails, it returns an empty text,
/// which matches no signature.
std::string mac_of(const scheme& rules, std::string_view key,
                   std::span<const std::string_view> parts);

/// Reads one secret from each line. There are two during a rotation.
/// @errors `ec::invalid_resource` with the reason "BadSecret". It never quotes
///   the text
result<std::vector<secret>> read_secrets(const scheme& rules,
                                         std::string_view text);

/// Succeeds if one of the secrets matches. It compares in constant time.
/// @errors `ec::forbidden`, with one of the reasons MissingToken, BadToken,
///   MissingSignature, BadSignature and StaleTimestamp. It quotes nothing of
///   the request
result<void> authenticate(const scheme& rules,
                          const std::vector<secret>& secrets,
                          const hook_request& request, int64_t now_ms);

} // namespace eventd::actors::webhooks
