// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/bus/object_follower.hpp"

#include "runtime/gateway/bus/bus.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

/// How long after the end of its wait the answer to a watch may come.
constexpr uint64_t watch_slack_s = 5;

} // namespace

task<result<object_follower::changes>> object_follower::list() {
  EVENTD_CO_ASSIGN(auto found, co_await bus_.find_objects(what_));
  version_ = found.version;
  changes all;
  for (auto& x : found.objects)
    all.push_back({nullptr, std::move(x), version_});
  co_return all;
}

task<result<object_follower::changes>> object_follower::next(uint64_t wait_ms) {
  auto& asks = bus_.asks();
  const auto& store = bus_.shared().wiring.store;
  result<actors::object_changes> found;
  if (wait_ms == 0)
    found = co_await bus_.ask_owner<actors::object_changes>(
      store, actors::atom::watch_v, what_, version_, wait_ms);
  else
    found
      = co_await asks.wait_for(wait_ms / 1'000 + watch_slack_s, store,
                               actors::atom::watch_v, what_, version_, wait_ms);
  if (!found)
    co_return found.error();
  version_ = found->version;
  co_return std::move(found->changes);
}

task<> wait_for_object(bus& on, actors::object_query query) {
  query.fresh = false;
  // It asks only once, so that many waiters do not poll while there is no
  // leader.
  auto found = co_await on.asks().ask(on.shared().wiring.store,
                                      actors::atom::find_v, query);
  if (found && found->objects.empty()) {
    object_follower follower{on, std::move(query), found->version};
    auto changes = co_await follower.next(actors::group_wait_ms_max);
    if (changes)
      co_return;
  }
  co_await sleep_ms(limits::stream_retry_ms);
}

} // namespace eventd::runtime
