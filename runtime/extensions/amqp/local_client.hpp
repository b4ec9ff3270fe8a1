// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "runtime/extensions/amqp/session.hpp"

namespace eventd::runtime::amqp {

/// One channel of a connection that has no socket. Another protocol uses it to
/// do what a client of AMQP does, with the same rules and rights.
/// Its errors are the nearest ones to the reply codes; 405 and 406 become
/// `ec::conflict`. Threads: the I/O thread, one call at a time.
class local_client {
public:
  struct message {
    std::string exchange;
    std::string key;
    std::string properties; ///< Encoded.
    std::string body;
    bool is_redelivered = false;
    uint32_t left = 0; ///< The messages that are still ready.
  };

  /// @param user the only `user_id` that its messages may have
  local_client(io_worker& worker, std::shared_ptr<access::caller> caller,
               node_state& node, std::string_view vhost, std::string user);
  /// Messages that are not settled go back to their queue.
  ~local_client();

  local_client(const local_client&) = delete;
  local_client& operator=(const local_client&) = delete;

  /// @pre its table is valid, and its texts have at most 255 bytes
  task<result<void>> run(method request);

  /// Waits for the confirm, and returns whether a queue has got the message.
  task<result<bool>> publish(const message& outgoing);

  /// Returns none if the queue is empty. The caller must settle the message.
  task<result<std::optional<message>>> get(std::string_view queue);

private:
  class state;

  const std::shared_ptr<state> state_;
};

} // namespace eventd::runtime::amqp
