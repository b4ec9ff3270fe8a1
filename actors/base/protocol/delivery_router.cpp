// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/base/protocol/delivery_router.hpp"

#include "actors/base/protocol/group_target.hpp"
#include "actors/base/protocol/workloads.hpp"

namespace eventd::actors {

resolved_destination delivery_router::resolve(std::string_view namespace_name,
                                              std::string_view target) const {
  if (auto to = group_target_of(target))
    return group_destination{std::string{to->group},
                             !to->is_in(namespace_name)};
  if (auto found
      = hosts ? hosts->find_target(target, namespace_name) : std::nullopt;
      found && (!found->is_job || found->namespace_name == namespace_name))
    return std::move(*found);
  if (may_be_channel && may_be_channel(target))
    return channel_destination{};
  return url_destination{};
}

const dispatcher_actor&
delivery_router::receiver_of(const resolved_destination& to) const {
  if (std::holds_alternative<url_destination>(to))
    return http;
  return std::holds_alternative<channel_destination>(to) ? channels : proxy;
}

std::vector<served_host>
delivery_router::way_through(resolved_destination to) const {
  std::vector<served_host> made;
  while (std::holds_alternative<served_host>(to)
         && made.size() <= transforms_in_row_max) {
    const auto& last = made.emplace_back(std::get<served_host>(std::move(to)));
    to = resolve(last.namespace_name, last.sink);
  }
  return made;
}

int64_t delivery_router::timeout_ms_for(const delivery_policy& policy,
                                        const resolved_destination& to) const {
  if (policy.has_own_timeout || !std::holds_alternative<served_host>(to))
    return policy.timeout_ms;
  return std::max(policy.timeout_ms, way_through(to).back().timeout_ms);
}

} // namespace eventd::actors
