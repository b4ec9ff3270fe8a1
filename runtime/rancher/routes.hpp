// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "runtime/gateway/http_session.hpp"

/// The event bus of Rancher 1.x on channels, groups and the watch of objects:
/// docs/rancher.md. Each of these answers one request.
namespace eventd::runtime::rancher {

task<> handle_root(http_session& session);
task<> handle_schemas(http_session& session);
task<> handle_projects(http_session& session);
task<> handle_publish(http_session& session);
task<> handle_handlers(http_session& session);
task<> handle_handler(http_session& session);
task<> handle_subscribe(http_session& session);

} // namespace eventd::runtime::rancher
