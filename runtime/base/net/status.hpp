// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>
#include <string_view>

#include "actors/base/errors/http_status.hpp"
#include "storage/model/error.hpp"

namespace eventd::runtime {

using actors::http_status;

/// What a caller that may repeat its call is told to wait. Unit: s. 0: nothing.
constexpr unsigned retry_after_s(unsigned status) {
  return status == 429 || status == 503 ? 1 : 0;
}

struct status_words {
  unsigned status = 0;
  std::string_view phrase;
  std::string_view reason = {};
};

inline constexpr auto known_statuses = std::to_array<status_words>({
  {200, "OK"},
  {201, "Created"},
  {202, "Accepted"},
  {204, "No Content"},
  {304, "Not Modified"},
  {400, "Bad Request", "BadRequest"},
  {401, "Unauthorized", "Unauthorized"},
  {403, "Forbidden", "Forbidden"},
  {404, "Not Found", "NotFound"},
  {405, "Method Not Allowed", "MethodNotAllowed"},
  {406, "Not Acceptable", "NotAcceptable"},
  {409, "Conflict", "Conflict"},
  {410, "Gone", "Expired"},
  {412, "Precondition Failed"},
  {413, "Content Too Large", "RequestEntityTooLarge"},
  {415, "Unsupported Media Type", "UnsupportedMediaType"},
  {416, "Range Not Satisfiable"},
  {417, "Expectation Failed"},
  {422, "Unprocessable Content", "Invalid"},
  {426, "Upgrade Required"},
  {429, "Too Many Requests", "TooManyRequests"},
  {431, "Request Header Fields Too Large"},
  {500, "Internal Server Error", "InternalError"},
  {502, "Bad Gateway"},
  {503, "Service Unavailable", "ServiceUnavailable"},
  {504, "Gateway Timeout"},
  {507, "Insufficient Storage"},
});

constexpr status_words words_of_status(unsigned status) {
  for (const auto& x : known_statuses)
    if (x.status == status)
      return x;
  return {status, "Unknown"};
}

/// Why, in the word by which Kubernetes' clients decide: the `reason` of a
/// `Status`. Empty: Kubernetes has none.
constexpr std::string_view status_reason(ec code, unsigned status) {
  return status == 409 && code == ec::already_exists
           ? "AlreadyExists"
           : words_of_status(status).reason;
}

/// The reason phrase of a status that eventd answers with.
constexpr std::string_view reason_phrase(unsigned status) {
  return words_of_status(status).phrase;
}

} // namespace eventd::runtime
