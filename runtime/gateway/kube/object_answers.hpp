// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/base/protocol/objects.hpp"
#include "runtime/gateway/http/http_session.hpp"
#include "runtime/gateway/kube_api/object_options.hpp"

/// The parts of the handler for objects.
namespace eventd::runtime {

/// Returns the query for the objects that a request reads.
actors::object_query query_of(const api_request& request,
                              const read_options& options);

/// Returns how the request wants to see objects. It has a view of `base_url`.
table_view view_of(http_session& session, const read_options& options,
                   std::string_view base_url);

/// Returns the key that signs tokens, as soon as the other nodes can know it.
task<result<access::token_key>> await_signing_key(http_session& session);

/// Parses the body of a change, as `change_of` does.
task<result<actors::object_request>> parse_change(http_session& session,
                                                  std::string_view body);

/// Checks the caller's account if this object of the request's kind could pass
/// a Secret on. @errors as `http_session::check_account`
result<void> check_secret_use(http_session& session, std::string_view text);

/// Asks the CONTROLLER for the change, if the caller's rights allow its result.
task<result<actors::object_response>>
change_if_allowed(http_session& session, actors::object_request change);

task<> answer_read(http_session& session);
task<> answer_change(http_session& session);

/// Sends changes as they happen, until the client leaves or the node stops.
task<> answer_watch(http_session& session, const read_options& options);

} // namespace eventd::runtime
