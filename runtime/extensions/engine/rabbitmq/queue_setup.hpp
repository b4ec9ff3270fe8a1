// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>

#include "runtime/extensions/engine/rabbitmq/connection.hpp"

namespace eventd::runtime::engine::rabbitmq {

/// Makes sure that the queue of a source exists, can be read, and gets the
/// messages of its exchange. It has a connection of its own, because the server
/// closes a channel on which it refuses something.
/// Threads: one. Blocking: up to `max_wait` for each call to the server.
class queue_setup {
public:
  /// All three must outlive it.
  queue_setup(const actors::inbox_plan& plan,
              const actors::engine_access& access, const driver_wiring& wiring);

  /// Creates what is missing, if the plan allows that.
  result<void> begin(actors::inbox_page& update);
  /// Binds the queue again from time to time: a binding ends with its exchange,
  /// and RabbitMQ does not tell the consumers.
  void watch(actors::inbox_page& update);
  /// A message shows that some binding works.
  void note_message(actors::inbox_page& update);

  const std::string queue;

private:
  result<void> create_queue(actors::inbox_page& update);
  result<void> refuse_stream();
  result<void> inspect_exchange(actors::inbox_page& update);
  result<void> bind();
  result<void> bind_again(actors::inbox_page& update);
  /// Returns an element of `inbox_plan::known`.
  std::string mark(const char* verb) const;

  const actors::inbox_plan& plan_;
  connection link_;
  bool is_own_ = false;       ///< This source has created the queue.
  std::string exchange_type_; ///< Empty if the server does not tell.
  std::string
    doubt_; ///< Why the queue may get nothing, until it gets a message.
  std::string problem_; ///< Why the last binding has failed.
  clock::time_point watch_due_;
};

} // namespace eventd::runtime::engine::rabbitmq
