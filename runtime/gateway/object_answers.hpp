// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <utility>

#include "actors/protocol/interfaces.hpp"
#include "runtime/api/object_options.hpp"
#include "runtime/gateway/http_session.hpp"
#include "runtime/gateway/owner.hpp"
#include "runtime/gateway/worker.hpp"

/// How the object API is answered.
namespace eventd::runtime {

/// Asks the STORE, again while shard 0 changes its leader.
template <class T, class... Ts>
task<result<T>> ask_store(io_worker& worker, Ts... xs) {
  co_return co_await find_owner<T>([&]() -> task<result<T>> {
    co_return co_await worker.asks().ask(worker.shared().wiring.store, xs...);
  });
}

/// The objects that a read is about.
actors::object_query query_of(const api_request& request,
                              const read_options& options);

/// Asks the STORE for the change, if the caller may have what comes of it.
task<result<actors::object_response>>
change_if_allowed(http_session& session, const actors::object_request& change);

task<> answer_read(http_session& session);
task<> answer_change(http_session& session);

/// Tells changes as they happen, until the client or the node goes.
task<> answer_watch(http_session& session, const read_options& options);

} // namespace eventd::runtime
