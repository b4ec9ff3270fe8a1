// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "runtime/base/net/net.hpp"

namespace eventd::runtime {

/// The connection to one client, as a follower or a group member sees it: a
/// WebSocket, or a stream of server-sent events. The bus only asks whether it
/// may send more. The protocol writes the events and jobs in its own format.
/// Threads: the I/O thread.
class downstream {
public:
  virtual ~downstream() = default;

  virtual bool is_open() const = 0;

  /// Whether the client may be given more now.
  virtual bool has_room() const = 0;

  /// Returns when the client can take more, or the connection has closed.
  virtual task<> wait_for_room() = 0;

  /// Takes memory for its next message. Returns false if the node has none.
  virtual bool reserve_memory(size_t /*bytes*/) { return true; }

  /// The same, but it waits. Closes if that takes too long.
  virtual task<> wait_for_memory(size_t /*bytes*/) { co_return; }

  /// Sends something harmless, which shows whether the client is still there.
  virtual void ping() = 0;

  /// Says that nothing more follows for now. An implementation that sends by
  /// itself can ignore this.
  virtual void flush() {}

  bool was_left = false;       ///< The client has closed it on purpose.
  bool was_locked_out = false; ///< The client's token or permission ended.
};

} // namespace eventd::runtime
