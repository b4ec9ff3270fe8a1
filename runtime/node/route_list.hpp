// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "runtime/console/routes.hpp"
#include "runtime/kube/routes.hpp"
#include "runtime/rancher/routes.hpp"
#include "runtime/rest/routes.hpp"
#include "runtime/serving/routes.hpp"
#include "runtime/session/routes.hpp"

namespace eventd::runtime {

/// Returns the router for every address at which a node answers. A new dialect
/// of HTTP adds its table here.
inline const router& all_routes() {
  // A WebSocket on a channel's events has the path of a read, so it is first.
  static const router made{{session_routes, rest_routes, kube_routes,
                            rancher::rancher_routes, serving_routes,
                            console_routes},
                           {handle_service, handle_no_object, handle_no_channel,
                            handle_nothing, handle_root}};
  return made;
}

} // namespace eventd::runtime
