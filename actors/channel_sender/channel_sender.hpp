// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include <caf/actor_system.hpp>

#include "actors/base/budgets/node_memory.hpp"
#include "actors/base/protocol/interfaces.hpp"

namespace eventd::actors {

/// CHANNEL SENDER: makes the deliveries whose target is a channel. Its outcome
/// has the status that a POST to the channel would get, but no `Retry-After`,
/// which would hold back all events for that channel.
///
/// It waits `limits::owner_patience_ms` for a leader, and
/// `limits::ask_timeout_s` for an answer. It fails with `ec::overloaded` past
/// `limits::deliveries_max`, or if its pool is full. One channel gets half.
using channel_sender_actor = dispatcher_actor::extend<
  // Fails all later deliveries to channels with `ec::shutting_down`. Answers
  // when the open ones have ended. Never fails.
  caf::replies_to<atom::stop>::with<bool>>;

struct channel_sender_wiring {
  directory_actor directory;
  /// Takes the deliveries whose URL turns out not to be a channel here.
  dispatcher_actor http;
  std::vector<std::string> own_urls = {}; ///< As in `channel_target_of`.
  /// Checks whether a namespace may deliver to the channel with this key. It
  /// must not block. Any thread may call it. If empty, everything is allowed.
  std::function<result<void>(std::string_view, std::string_view)> check = {};
  memory_ptr memory = std::make_shared<node_memory>();
};

/// Thread: scheduler. Blocking: never.
channel_sender_actor spawn_channel_sender(caf::actor_system& system,
                                          channel_sender_wiring wiring);

} // namespace eventd::actors
