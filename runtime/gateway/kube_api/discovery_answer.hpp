// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string>
#include <string_view>

/// The pages that a Kubernetes client reads before its first real request.
namespace eventd::runtime {

/// A body that stays the same as long as the node runs.
struct static_answer {
  std::string body;
  std::string content_type;
  /// A strong validator with its quotes: `"8c4f…"`. A request with the same
  /// one in `If-None-Match` is answered with 304.
  std::string etag;
  /// The value of `Cache-Control`. If it is empty, the header is left out.
  std::string cache_control;
};

/// Returns the answer to a GET of `/version`, `/api`, `/apis`, `/openapi/v2`,
/// `/openapi/v3`, or a path below them that is not an object. The answer
/// depends on the header `Accept`, so it needs `Vary: Accept`.
/// @param path may end with a slash and a query. Only the parameter `hash`
///   counts: if it has the value that `/openapi/v3` names, the client may keep
///   the answer for a year
/// @returns nothing for any other path, such as that of an object
/// Threads: any. Blocking: the first call for a path builds the answer, which
/// takes some milliseconds.
std::optional<static_answer> discovery_answer(std::string_view path,
                                              std::string_view accept);

} // namespace eventd::runtime
