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

/// "get", … "deletecollection".
std::string_view word_of(request_verb x);

/// A flag in a query, as Kubernetes reads it: only "false" and "0" are not
/// true.
bool is_true(std::string_view value);

/// Does the query of a collection ask for its changes, not for the objects?
bool asks_to_watch(std::string_view query);

/// What a request asks for. Whoever has to decide about a request (routing,
/// metrics, authorization) reads it here, and nobody reads the URL again.
/// `POST /prod/orders` creates `channels/events` named "orders" in "prod".
/// The texts are views of the request's target or of `text`. They stay valid
/// when the description is moved.
struct api_request {
  request_verb verb = request_verb::get;
  /// Null: it is about something that is not an object, such as `/healthz`.
  const actors::resource_kind* kind = nullptr;
  std::string_view group; ///< Empty: the core group, or no resource at all.
  std::string_view version;
  std::string_view resource;    ///< "channels"; empty: only `path` counts.
  std::string_view subresource; ///< "events"
  std::string_view namespace_name;
  std::string_view name;
  std::string_view item;  ///< Of a group: the id of a member or a call.
  std::string_view key;   ///< "namespace/name" of a log or subscription.
  std::string_view path;  ///< As it was sent, without its query.
  std::string_view query; ///< After the question mark, as it was sent.

  /// What the target does not have in one piece. Usually there is none.
  std::unique_ptr<std::string> text;
};

} // namespace eventd::runtime
