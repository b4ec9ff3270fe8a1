// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "storage/model/error.hpp"

namespace eventd::runtime {

/// Where a request goes.
struct http_url {
  std::string host; ///< Name or address; IPv6 without brackets.
  uint16_t port = 80;
  std::string authority; ///< For the Host header, as it stood in the URL.
  std::string target;    ///< Path and query, at least "/".
  bool is_tls = false;   ///< https.

  /// The server and its port: "host:port".
  std::string key() const { return host + ':' + std::to_string(port); }
};

/// Takes "https://host:8080/path?query" apart. A fragment and user names are
/// refused, and every character that could become a second line. Pure.
/// @errors `ec::invalid_request`
result<http_url> parse_http_url(std::string_view text);

/// "https://[::1]:8443". The scheme's own port is left out, as browsers do.
std::string origin_of(bool is_tls, const std::string& host, uint16_t port);

/// A part of a URL without its percent escapes; none where one is not followed
/// by two hex digits. A plus stays a plus: "+01:00" is part of a time, and no
/// name or value here has a space.
std::optional<std::string> percent_decoded(std::string_view part);

} // namespace eventd::runtime
