// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "actors/base/protocol/objects.hpp"
#include "runtime/gateway/kube_api/request.hpp"
#include "runtime/gateway/kube_api/selector.hpp"
#include "runtime/gateway/kube_api/table.hpp"

/// Reads the options that a Kubernetes client sends in the query, the headers
/// and the body. Pure; any thread.
namespace eventd::runtime {

/// How objects are read.
struct read_options {
  selector select;
  uint64_t limit = 0; ///< Objects on a page; 0 puts all on one.
  std::string after;  ///< The previous page ended with this "namespace/name".
  /// The version of the first page, which all later pages repeat. A watch from
  /// there also reports changes to the objects on earlier pages.
  std::optional<uint64_t> page_version;
  bool fresh = true; ///< If false, this node's copy is new enough.
  bool is_table = false;
  row_object object = row_object::metadata;

  // For a watch:
  bool watch = false;
  /// The watch sends the changes after this version. Without one, it first
  /// sends all existing objects.
  std::optional<uint64_t> version;
  bool bookmarks = false;
  bool initial_events = false; ///< A bookmark marks their end.
  uint64_t timeout_s = 0;      ///< 0 is the server's default.
};

/// @errors `ec::invalid_request`; `field` is the parameter
result<read_options> read_options_of(const api_request& request,
                                     std::string_view accept);

/// Turns a request into a change for the CONTROLLER. `PATCH` takes all kinds of
/// patches; `application/apply-patch+yaml` without a `fieldManager` is a whole
/// manifest. A body can be JSON or YAML, and protobuf for Kubernetes' own
/// kinds.
/// @errors `ec::unsupported_media`: another content type.
///   `ec::invalid_request`: the query, the body or the number of documents is
///   wrong; `field` has the parameter or the place in the body.
///   `ec::payload_too_large`
result<actors::object_request> change_of(const api_request& request,
                                         std::string_view content_type,
                                         std::string_view body);

} // namespace eventd::runtime
