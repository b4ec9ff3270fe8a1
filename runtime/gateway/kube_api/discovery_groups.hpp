// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/kind/kind.hpp"

/// Which groups, versions and resources the API has. Pure.
namespace eventd::runtime {

/// A resource such as `channels`, or a subresource such as
/// `channels/NAME/status`.
struct api_resource {
  std::string_view plural; ///< "channels"
  std::string_view below;  ///< "status"; empty for the objects themselves.
  std::string singular;
  std::string_view name; ///< The kind of its bodies: "Channel".
  /// The group and version of its bodies, if they differ from those of the
  /// path.
  std::string_view body_group = {};
  std::string_view body_version = {};
  std::string_view about;
  bool is_namespaced = true;
  std::span<const std::string_view> verbs;
  std::span<const std::string_view> short_names = {};
  std::span<const std::string_view> categories = {};
  /// The fields of a body besides apiVersion, kind and metadata; may be null.
  const actors::schema* fields = nullptr;
};

/// One version of a group.
struct api_version {
  std::string_view group; ///< Empty for the core group.
  std::string_view version;
  std::vector<api_resource> resources;

  /// "messaging.knative.dev/v1"; "v1" for the core group.
  std::string name() const;
  /// "apis/messaging.knative.dev/v1"; "api/v1" for the core group.
  std::string path() const;
};

/// The versions of one group, the preferred one first.
struct api_group {
  std::string_view name; ///< Empty for the core group.
  std::vector<api_version> versions;
};

/// Returns all groups: the core group, then the others in the order of
/// `kinds()`, then those without stored objects. The order matters, because a
/// client that reads `channels` takes the first group that has them.
const std::vector<api_group>& api_groups();

} // namespace eventd::runtime
