// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/node/secured_cluster.hpp"

#include <algorithm>

#include "actors/kind/core/core.hpp"
#include "runtime/gateway/access/trust.hpp"

namespace eventd::runtime {

task<> check_for_secured_cluster(io_worker& worker) {
  auto& node = worker.shared();
  actors::object_query query{&actors::config_map_kind,
                             std::string{actors::system_namespace}, ""};
  for (; !node.draining; co_await sleep_ms(limits::owner_retry_ms)) {
    auto found = co_await worker.bus().find_objects(query);
    if (!found)
      continue;
    node.is_secured = std::ranges::any_of(found->objects, [](const auto& x) {
      return x->name().starts_with(access::published_key_prefix);
    });
    node.may_be_secured = node.is_secured.load();
    co_return;
  }
}

} // namespace eventd::runtime
