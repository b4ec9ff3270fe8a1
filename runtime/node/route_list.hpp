// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "runtime/extensions/amqp_management/routes.hpp"
#include "runtime/extensions/queues/routes.hpp"
#include "runtime/extensions/rancher/routes.hpp"
#include "runtime/extensions/serving/routes.hpp"
#include "runtime/gateway/console/routes.hpp"
#include "runtime/gateway/kube/routes.hpp"
#include "runtime/gateway/rest/routes.hpp"
#include "runtime/gateway/session/routes.hpp"

namespace eventd::runtime {

/// Returns the router for every address at which a node answers. A new dialect
/// of HTTP adds its table here.
inline const router& all_routes(bool has_amqp = false) {
  auto make = [](const http_route* other_api) {
    // A WebSocket on a channel's events has the path of a read, so it is first.
    // A queue's `move` is about messages, and goes before that of other logs.
    return router{{session_routes, queues_routes, rest_routes, kube_routes,
                   rancher::rancher_routes, serving_routes, console_routes},
                  {handle_service, handle_no_object, handle_no_channel,
                   handle_nothing, handle_root, other_api}};
  };
  static const auto plain = make(nullptr);
  static const auto with_amqp = make(&management::api_route);
  return has_amqp ? with_amqp : plain;
}

} // namespace eventd::runtime
