// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "actors/base/object/stored_object.hpp"
#include "runtime/gateway/access/jwt.hpp"

/// Secrets of the type kubernetes.io/service-account-token. Their token is
/// valid while such a Secret holds it. Threads: any. Blocking: never.
namespace eventd::runtime::access {

/// Ten years: the longest life of a ServiceAccount's token.
inline constexpr int64_t token_s_max = int64_t{3'653} * 86'400;

/// Returns the ServiceAccount that a token Secret without a token names. It is
/// empty for all other Secrets.
std::string account_to_fill(const json::object& secret);

/// Returns the `identity::account_uid` of the token in a token Secret, or
/// nothing if eventd has not made it for a Secret. The signature is not
/// checked: only somebody who has the token can know this id.
std::string uid_in_secret(const json::object& secret);

/// Returns the `identity::account_uid` of the token that a Token stands for.
std::string uid_of_listed_token(const json::object& token);

/// Returns the token for a Secret of this ServiceAccount. If the Secret has a
/// fitting token already, it keeps that one: applying a manifest again must not
/// revoke it.
/// @param current the stored Secret, or null if it is new
std::string token_for_secret(const token_key& key,
                             const actors::stored_object& account,
                             const actors::stored_object* current,
                             int64_t now_ms);

/// Adds the entries that Kubernetes adds.
/// @param ca may be empty
void fill_secret(json::object& secret, std::string_view token,
                 std::string_view namespace_name, std::string_view ca);

} // namespace eventd::runtime::access
