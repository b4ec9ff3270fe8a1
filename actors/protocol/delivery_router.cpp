// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/protocol/delivery_router.hpp"

#include "actors/protocol/group_target.hpp"
#include "actors/protocol/workloads.hpp"

namespace eventd::actors {

resolved_destination delivery_router::resolve(std::string_view namespace_name,
                                              std::string_view target) const {
  if (auto to = group_target_of(target))
    return group_destination{std::string{to->group},
                             !to->is_in(namespace_name)};
  if (auto found = hosts ? hosts->find_target(target) : std::nullopt;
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

} // namespace eventd::actors
