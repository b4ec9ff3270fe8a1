// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/cloudevents/cloudevents.hpp"

/// What a request says about its sender. Pure.
namespace eventd::runtime::access {

/// How a WebSocket subprotocol begins that carries a token.
inline constexpr std::string_view token_protocol
  = "base64url.bearer.authorization.k8s.io.";

/// Has views of the request.
struct credentials {
  std::string_view bearer; ///< From `Authorization`, or else:
  std::string decoded;
  bool is_in_url = false;
  std::string_view as_user; ///< Whom the caller wants to act as.
  std::vector<std::string> as_groups;

  std::string_view token() const { return bearer.empty() ? decoded : bearer; }
};

/// @errors `ec::unauthorized`: several tokens, or one in an unknown form
result<credentials> read_credentials(std::span<const cloudevents::field> fields,
                                     std::string_view query);

/// The query without `access_token`; none: it does not have that.
std::optional<std::string> without_token(std::string_view query);

} // namespace eventd::runtime::access
