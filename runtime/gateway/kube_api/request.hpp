// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "actors/kind/kind.hpp"

namespace eventd::runtime {

/// What a request does to its resource. The words are Kubernetes', because
/// Roles are written with them.
enum class request_verb : uint8_t {
  get,
  list,
  watch,
  create,
  update,
  patch,
  remove,     ///< "delete"
  remove_all, ///< "deletecollection"
};

/// Returns Kubernetes' word, from "get" to "deletecollection".
std::string_view word_of(request_verb x);

/// Reads a flag in a query as Kubernetes does: all but "false" and "0" is true.
bool is_true(std::string_view value);

/// Whether the query of a collection asks for a watch instead of a list.
bool asks_to_watch(std::string_view query);

/// What a request asks for. Routing, metrics and authorization all use this, so
/// that nobody parses the URL again. For example, `POST /prod/orders` creates
/// `channels/events` named "orders" in "prod". The views point into the
/// request's target or into `text`, and stay valid when this is moved.
struct api_request {
  request_verb verb = request_verb::get;
  /// Null if the request is not about an object, as for `/healthz`.
  const actors::resource_kind* kind = nullptr;
  std::string_view group; ///< Empty for the core group, or without a resource.
  std::string_view version;
  std::string_view resource;    ///< "channels"; if empty, only `path` counts.
  std::string_view subresource; ///< "events"
  std::string_view namespace_name;
  std::string_view name;
  std::string_view item;  ///< The id of a group's member or call.
  std::string_view key;   ///< "namespace/name" of a log or subscription.
  std::string_view path;  ///< As it was sent, without its query.
  std::string_view query; ///< After the question mark, as it was sent.

  /// Holds texts that are not in one piece in the target. It is usually null.
  std::unique_ptr<std::string> text;
};

} // namespace eventd::runtime
