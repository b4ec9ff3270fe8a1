// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <functional>
#include <string>

#include "tools/client/event_stream.hpp"

namespace eventd::eventctl {

/// A server-sent event. It may have nothing but an id.
struct sent_event {
  std::string id = {};
  std::string name = {};
  std::string data = {};
};

/// What a command does with a stream of server-sent events.
struct follower {
  /// Opens the stream after the last event that `print` was given.
  std::function<result<void>()> open;
  /// Writes to stdout, which is flushed before the next wait.
  std::function<void(const sent_event&)> print;
  /// Ends the stream like a signal, if it is also the client's `stop`.
  const std::atomic<bool>* stop = nullptr;
  bool has_answered = false; ///< The server is known to be at its address.
};

/// Follows server-sent events as eventd writes them. It opens the stream again
/// after a lost connection, unless the server has never answered. Threads:
/// any; they print in turns. Blocking: until a signal comes, which counts as
/// success.
/// @errors a permanent refusal, or the failure on which `tools::retry` gave up
result<void> follow_stream(tools::event_stream& stream, const follower& who);

} // namespace eventd::eventctl
