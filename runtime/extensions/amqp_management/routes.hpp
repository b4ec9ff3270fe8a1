// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "runtime/gateway/http/router.hpp"

/// RabbitMQ's management API: docs/reference/management-api.md.
namespace eventd::runtime::management {

task<> handle_request(http_session& session);

/// One row stands for all its paths, because names there may be empty or have a
/// slash. The handler checks the login, which may be a password.
inline constexpr http_route api_route
  = for_everybody(with_cluster({"/api/{management}", "", handle_request}));

} // namespace eventd::runtime::management
