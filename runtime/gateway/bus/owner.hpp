// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <chrono>

#include "runtime/base/net/net.hpp"
#include "runtime/base/net/wakeup.hpp"
#include "storage/model/error.hpp"
#include "storage/model/limits.hpp"

/// Sends requests to the current owner of a channel or of the resources.
namespace eventd::runtime {

/// Whether a retry may find the actor: its shard is changing leader, or it or
/// its node is starting. The request did nothing, or may be done twice.
inline bool can_be_found_later(const failure& x) {
  return is_unavailable(x) || x == ec::actor_died;
}

/// Repeats `attempt`, which makes a `task<result<T>>`, until it finds the owner
/// or `limits::owner_patience_ms` have passed. Returns the last answer.
template <class T, class Attempt>
task<result<T>> find_owner(Attempt attempt) {
  auto end = std::chrono::steady_clock::now()
             + std::chrono::milliseconds(limits::owner_patience_ms);
  for (;;) {
    result<T> answer = co_await attempt();
    if (answer || !can_be_found_later(answer.error())
        || std::chrono::steady_clock::now() >= end)
      co_return answer;
    co_await sleep_ms(limits::owner_retry_ms);
  }
}

} // namespace eventd::runtime
