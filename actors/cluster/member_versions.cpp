// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/cluster/member_versions.hpp"

#include <string>

namespace eventd::actors {

namespace {

failure why_too_old(const node_view& x, std::string_view what) {
  auto node = "node " + std::to_string(x.node) + " at " + x.address;
  std::string unknown{what};
  if (x.version.empty())
    return {ec::unreachable,
            node + " has not been seen yet, and may not know " + unknown
              + "; start it with this version of eventd first"};
  return {ec::invalid_request, node + " runs eventd " + x.version
                                 + ", which does not know " + unknown
                                 + "; upgrade it first"};
}

} // namespace

result<void> member_versions::all_speak(uint32_t version,
                                        std::string_view what) const {
  if (!nodes_)
    return {};
  for (const auto& x : nodes_())
    if (x.member && x.protocol < version)
      return why_too_old(x, what);
  return {};
}

std::vector<uint64_t> member_versions::that_speak(uint32_t version,
                                                  uint64_t except) const {
  std::vector<uint64_t> found;
  if (nodes_)
    for (const auto& x : nodes_())
      if (x.member && x.connected && x.node != except && x.protocol >= version)
        found.push_back(x.node);
  return found;
}

std::vector<uint64_t> member_versions::away() const {
  std::vector<uint64_t> found;
  if (nodes_)
    for (const auto& x : nodes_())
      if (x.member && !x.connected)
        found.push_back(x.node);
  return found;
}

bool member_versions::is_leaving(uint64_t node) const {
  if (nodes_)
    for (const auto& x : nodes_())
      if (x.node == node)
        return x.leaving;
  return false;
}

uint32_t member_versions::version_of(uint64_t node) const {
  if (nodes_)
    for (const auto& x : nodes_())
      if (x.node == node)
        return x.protocol;
  return 1;
}

} // namespace eventd::actors
