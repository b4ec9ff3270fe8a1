// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/base/cloudevents/cloudevents.hpp"

/// What a request says about its sender. Pure.
namespace eventd::runtime::access {

/// The prefix of a WebSocket subprotocol that carries a token.
inline constexpr std::string_view token_protocol
  = "base64url.bearer.authorization.k8s.io.";

/// The views point into the request.
struct credentials {
  /// A bearer token in `Authorization`. Other forms are in `decoded`.
  std::string_view bearer;
  std::string decoded;
  std::optional<std::string> user; ///< Of a Basic login.
  bool is_in_url = false;
  std::string_view as_user; ///< The user to impersonate.
  std::vector<std::string> as_groups;

  std::string_view token() const { return bearer.empty() ? decoded : bearer; }
};

/// @errors `ec::unauthorized`: several tokens, or one in an unknown form
result<credentials> read_credentials(std::span<const cloudevents::field> fields,
                                     std::string_view query);

/// Returns the query without `access_token`, or nothing if it has none.
std::optional<std::string> without_token(std::string_view query);

} // namespace eventd::runtime::access
