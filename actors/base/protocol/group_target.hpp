// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

/// A group as the target of deliveries: "group://shop/workers#exclusive". Only
/// a reference leads to such a URI, because users may write http and https
/// only. Pure.
namespace eventd::actors {

/// Which member gets an event: the annotation `eventd.dev/mode`.
enum class group_mode : uint8_t { shared, by_key, exclusive };

struct group_target {
  std::string_view group; ///< "namespace/name"
  group_mode mode = group_mode::shared;

  bool is_in(std::string_view namespace_name) const {
    return group.substr(0, group.find('/')) == namespace_name;
  }
};

std::string to_uri(const group_target& x);

/// Returns none if the URI names no group. The result points into `uri`.
std::optional<group_target> group_target_of(std::string_view uri);

} // namespace eventd::actors
