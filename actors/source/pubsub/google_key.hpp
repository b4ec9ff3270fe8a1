// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "actors/source/outside.hpp"
#include "storage/model/error.hpp"

/// How a program proves to Google's APIs which account it has.
/// https://developers.google.com/identity/protocols/oauth2/service-account
namespace eventd::actors {

/// The key of a service account, as the console of Google Cloud stores it.
struct google_key {
  std::string email;
  std::string id;
  std::string private_key; ///< In PEM form.
  std::string token_url;
};

/// @errors `ec::invalid_resource`: not such a JSON file, or its private key
///   cannot sign; the detail shows nothing of it
result<google_key> read_google_key(std::string_view text);

/// A JSON Web Token (RFC 7519) with these claims, signed with RS256.
/// @errors `ec::invalid_resource`: the private key cannot sign
result<std::string> sign_token(const google_key& key, std::string_view claims);

// For keys that `read_google_key` has made:

/// Asks for an access token; the answer has `access_token` and `expires_in`.
http_call ask_for_token(const google_key& key, int64_t now_ms);

/// A token that needs no answer first. Google advises the other one for more
/// than a single call.
std::string own_token(const google_key& key, std::string_view audience,
                      int64_t now_ms);

} // namespace eventd::actors
