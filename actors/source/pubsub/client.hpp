// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "actors/base/host/host_request.hpp"
#include "actors/base/object/document.hpp"
#include "storage/model/error.hpp"

/// Calls Pub/Sub as a service account, for sources and for channels.
/// https://cloud.google.com/pubsub/docs/reference/rest
/// https://developers.google.com/identity/protocols/oauth2/service-account
namespace eventd::actors {

/// The key of a service account, as the console of Google Cloud stores it.
struct google_key {
  std::string email;
  std::string id;
  std::string private_key; ///< In PEM form.
  std::string token_url;
};

/// @errors `ec::invalid_resource`: the text is not a JSON key file, or its
///   private key cannot sign. The detail never quotes the text.
result<google_key> read_google_key(std::string_view text);

/// Returns a JSON Web Token (RFC 7519) with these claims, signed with RS256.
/// @errors `ec::invalid_resource`: the private key cannot sign
result<std::string> sign_token(const google_key& key, std::string_view claims);

// The functions below need a key that `read_google_key` has returned.

/// Returns the call that asks for an access token. Google answers with
/// `access_token` and `expires_in`.
http_call ask_for_token(const google_key& key, int64_t now_ms);

/// Returns a self-signed token, which needs no call first. For more than a
/// single call, Google advises an access token.
std::string own_token(const google_key& key, std::string_view audience,
                      int64_t now_ms);

/// Builds the calls to one server, and keeps the access token for them. Its
/// owner sends the calls. Pure.
class pubsub_client {
public:
  /// @param url such as "https://pubsub.googleapis.com"
  explicit pubsub_client(const std::string& url)
    : url_(url + (url.ends_with('/') ? "v1/" : "/v1/")) {}

  /// Whether an account must `ask_for_token` before the next call.
  bool needs_token(int64_t now_ms) const { return now_ms >= renewal_ms_; }
  /// Takes Google's answer. Returns false if it has no token.
  bool take_token(const json::object& answer, int64_t asked_ms);
  bool has_token() const { return renewal_ms_ != 0; }
  void drop_token() { renewal_ms_ = 0; }

  /// @param path such as "projects/shop/topics/orders:publish"
  http_call call(std::string method, const std::string& path,
                 std::string body = {}) const;

private:
  std::string url_;
  std::string token_;
  int64_t renewal_ms_ = 0;
};

} // namespace eventd::actors
