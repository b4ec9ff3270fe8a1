// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string>

#include "runtime/extensions/amqp/consumers.hpp"
#include "runtime/extensions/amqp/declarations.hpp"
#include "runtime/extensions/amqp/publisher.hpp"

namespace eventd::runtime::amqp {

/// The work that a frame still needs. The connection reads no further frame
/// until it is done, so the frame stays valid. Publishes and acks need none.
using pending = std::optional<task<outcome<>>>;

/// One channel of AMQP, which has nothing to do with a Channel. It passes each
/// method to the part that carries it out. Threads: the I/O thread.
class channel {
public:
  channel(session& client, outlets& out, declarations& objects, uint16_t number)
    : client_(client), out_(out), objects_(objects), number_(number),
      sending_(client, out, number), receiving_(client, number) {}

  /// @param x must live until the work is done
  outcome<pending> take(method& x);
  outcome<> take_content(const frame& x) {
    return sending_.take(x, receiving_.reply_queue().get());
  }

  void pass_second();
  void on_room() { receiving_.poke_all(); }

  /// Closes the channel, or the connection if the code asks for that.
  void refuse(const refusal& why, method_id cause);

  /// Gives its deliveries back. It sends nothing more.
  void end();
  bool has_ended() const { return has_ended_; }

  /// After `end`: returns when the queues have learned of it.
  task<> wait_for_queues();

private:
  template <class... Ts>
  outcome<> reply(const method& x, method_id id, const Ts&... fields) {
    if (!x.no_wait && !has_ended_)
      client_.send(number_, id, fields...);
    return {};
  }

  outcome<> settle(const method& x);
  outcome<> set_option(const method& x);
  task<outcome<>> on_exchange(const method& x);
  task<outcome<>> on_queue(method& x);
  task<outcome<>> declare(const method& x);
  task<outcome<>> empty_queue(const method& x);
  task<outcome<>> cancel(const method& x);
  task<outcome<>> end_transaction(const method& x);
  task<outcome<>> close();

  session& client_;
  outlets& out_;
  declarations& objects_;
  const uint16_t number_;
  publisher sending_;
  consumers receiving_;
  std::string last_queue_;
  std::vector<consumers::receiver_ptr> leaving_;
  bool has_ended_ = false;
};

} // namespace eventd::runtime::amqp
