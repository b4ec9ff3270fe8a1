// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/node/secured_cluster.hpp"

#include <algorithm>

#include <spdlog/spdlog.h>

#include "actors/kind/core/core.hpp"
#include "runtime/gateway/access/trust.hpp"
#include "runtime/gateway/bus/object_follower.hpp"

namespace eventd::runtime {

task<> watch_cluster_security(io_worker& worker) {
  using enum cluster_security;
  constexpr uint64_t change_wait_ms = 60'000;
  auto& node = worker.shared();
  actors::object_query query{&actors::config_map_kind,
                             std::string{actors::system_namespace}, ""};
  while (!node.draining) {
    // The own copy comes first, because there may be no majority.
    query.fresh = node.security == was_open;
    auto found = co_await worker.bus().find_objects(query);
    if (found && std::ranges::any_of(found->objects, [](const auto& x) {
          return x->name().starts_with(access::published_key_prefix);
        })) {
      node.security = secured;
      spdlog::error("{}", node.why_not_open().detail);
      co_return;
    }
    if (found)
      node.security = node.security == unknown ? was_open : open;
    if (found && node.security == open) {
      object_follower follower{worker.bus(), query, found->version};
      if (auto changes = co_await follower.next(change_wait_ms); changes)
        continue;
    }
    if (!found || node.security == open)
      co_await sleep_ms(limits::owner_retry_ms);
  }
}

} // namespace eventd::runtime
