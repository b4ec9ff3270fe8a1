// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>

#include <boost/json/object.hpp>

#include "runtime/gateway/http/http_session.hpp"

namespace eventd::runtime {

/// Decides whether a new token gets a Token, in a namespace that has `count`.
/// @errors `ec::too_many`: there is no room, and it lives too long without one
result<bool> is_token_listed(size_t count, int64_t life_ms);

/// Creates the Token object for a new token, and deletes expired ones. Returns
/// none if the token cannot be listed, but may be issued all the same: a node
/// is too old, or it is short-lived and the namespace has too many.
/// @errors `ec::too_many`; those of `bus::change_object`
task<result<std::optional<boost::json::object>>>
list_token(http_session& session, actors::object_ptr account,
           int64_t expires_ms);

} // namespace eventd::runtime
