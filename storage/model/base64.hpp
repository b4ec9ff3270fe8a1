// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string>
#include <string_view>

/// Encodes bytes as text, for JSON and headers. Pure; any thread.
namespace eventd {

/// Appends `bytes` as base64 with padding (RFC 4648 section 4).
void append_base64(std::string& out, std::string_view bytes);

/// "any" gives "YW55".
inline std::string to_base64(std::string_view bytes) {
  std::string out;
  append_base64(out, bytes);
  return out;
}

/// Decodes `text` into the buffer `room`, and returns the bytes.
/// @returns none if `text` is not base64 with padding; spaces, line ends and
///   the URL alphabet are refused.
/// @pre `room` has at least `text.size()` bytes
std::optional<std::string_view> decode_base64(std::string_view text,
                                              char* room);

/// The same, but returns a new string.
std::optional<std::string> from_base64(std::string_view text);

/// Encodes with the URL alphabet and without padding (RFC 7515 section 2).
std::string to_url_base64(std::string_view bytes);
/// @returns none unless `to_url_base64` would return exactly this text
std::optional<std::string> from_url_base64(std::string_view text);

} // namespace eventd
