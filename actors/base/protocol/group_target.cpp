// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/protocol/group_target.hpp"

#include <array>

namespace eventd::actors {

namespace {

constexpr std::string_view group_scheme = "group://";
constexpr std::array<std::string_view, 3> mode_ends{"", "#by-key",
                                                    "#exclusive"};

} // namespace

std::string to_uri(const group_target& x) {
  return std::string{group_scheme}.append(x.group).append(
    mode_ends.at(static_cast<size_t>(x.mode)));
}

std::optional<group_target> group_target_of(std::string_view uri) {
  if (!uri.starts_with(group_scheme))
    return {};
  uri.remove_prefix(group_scheme.size());
  group_target made{uri.substr(0, uri.find('#'))};
  for (size_t i = 0; i < mode_ends.size(); ++i)
    if (uri.substr(made.group.size()) == mode_ends[i])
      made.mode = static_cast<group_mode>(i);
  return made;
}

} // namespace eventd::actors
