// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <memory>

#include <caf/event_based_actor.hpp>

#include "actors/channel/delayed/schedule.hpp"
#include "storage/state/command.hpp"

namespace eventd::actors {

/// Where a SCHEDULE keeps its events: in the rows of the shard, or in memory.
/// The SCHEDULE makes one call at a time. A handler may run inside the call.
class schedule_store {
public:
  template <class T>
  using handler = std::function<void(result<T>)>;

  virtual ~schedule_store() = default;

  /// Fetches the totals. Call it first, and after each change, even a failed
  /// one.
  virtual void sync(handler<channel_place> then) = 0;
  virtual void read(schedule_query query, handler<schedule_page> then) = 0;
  /// @param then gets the index of the entry
  virtual void change(storage::command command, handler<raft_index> then) = 0;
  /// Makes sure that no other node has changed what was read since `sync`.
  virtual void confirm(handler<raft_index> then) = 0;
  /// Checks that there is free space for the events of the next change.
  virtual result<void> admit(uint64_t bytes, work_kind kind) = 0;
};

/// Both arguments must outlive the store.
std::unique_ptr<schedule_store> make_store(caf::event_based_actor& self,
                                           const schedule_wiring& wiring);

/// Sends a request, and calls `then` with the `result`.
template <class T, class Handle, class... Ts>
void ask_for(caf::event_based_actor& self, schedule_store::handler<T> then,
             const Handle& whom, Ts... message) {
  self.request(whom, caf::infinite, std::move(message)...)
    .then([then](T& x) { then(std::move(x)); },
          [then](const caf::error& why) { then(from_caf(why)); });
}

} // namespace eventd::actors
