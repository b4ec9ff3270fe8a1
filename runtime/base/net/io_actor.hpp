// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <mutex>
#include <type_traits>
#include <utility>
#include <vector>

#include <caf/actor_cast.hpp>
#include <caf/actor_config.hpp>
#include <caf/actor_system.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/make_actor.hpp>
#include <caf/monitorable_actor.hpp>

#include "actors/base/errors/error.hpp"
#include "runtime/base/net/net.hpp"

namespace eventd::runtime {

/// The error for requests that come during the shutdown.
inline failure node_stops() {
  return {ec::shutting_down, "the node is shutting down"};
}

/// The answer that an I/O actor owes for a request. It is given once, from any
/// thread. If the promise is destroyed without an answer, the sender gets
/// `ec::shutting_down`.
template <class T>
class io_promise {
public:
  io_promise(caf::strong_actor_ptr self, caf::strong_actor_ptr asker,
             caf::message_id mid)
    : self_(std::move(self)), asker_(std::move(asker)), mid_(mid) {}
  io_promise(io_promise&&) noexcept = default;
  io_promise& operator=(io_promise&&) = delete;
  ~io_promise() {
    if (asker_)
      answer(node_stops());
  }

  /// Only the first call has an effect.
  void answer(result<T> what) {
    auto asker = std::exchange(asker_, nullptr);
    if (!asker || !mid_.is_request())
      return;
    auto* to = caf::actor_cast<caf::abstract_actor*>(asker);
    if (what)
      to->eq_impl(mid_.response_id(), self_, nullptr, std::move(*what));
    else
      to->eq_impl(mid_.response_id(), self_, nullptr, to_caf(what.error()));
  }

private:
  caf::strong_actor_ptr self_;
  caf::strong_actor_ptr asker_; ///< Null once answered or moved from.
  caf::message_id mid_;
};

/// An actor that lives on an I/O context, and so can use sockets and
/// coroutines. CAF's threads put messages into its inbox, and one posted
/// handler takes out all that have come.
/// Threads: any for `enqueue`; otherwise the I/O thread.
class io_actor : public caf::monitorable_actor {
public:
  using caf::abstract_actor::enqueue;
  void enqueue(caf::mailbox_element_ptr what,
               caf::execution_unit* host) override;

protected:
  io_actor(caf::actor_config& config, net::io_context& context);

  virtual void handle(caf::mailbox_element& what) = 0;

  /// From now on, requests are answered with `ec::shutting_down`, and nothing
  /// is posted to the context any more, which may then be destroyed.
  void close_inbox();

  caf::strong_actor_ptr strong() { return caf::strong_actor_ptr{ctrl()}; }
  io_executor executor() { return context_.get_executor(); }

private:
  void refuse(caf::mailbox_element& what);
  void drain();

  net::io_context& context_;
  std::mutex mutex_;
  std::vector<caf::mailbox_element_ptr> inbox_; ///< Guarded by the mutex.
  std::vector<caf::mailbox_element_ptr> batch_; ///< What `drain` works on.
  bool scheduled_ = false;                      ///< Guarded. A drain is posted.
  bool open_ = true; ///< Guarded. The context still takes handlers.
};

/// Makes an I/O actor. It is not counted as running: its owner closes it, and
/// `~actor_system` does not wait for it.
template <class T, class... Ts>
caf::strong_actor_ptr make_io_actor(caf::actor_system& system, Ts&&... xs) {
  static_assert(std::is_base_of_v<io_actor, T>);
  caf::actor_config config;
  return caf::make_actor<T, caf::strong_actor_ptr>(
    system.next_actor_id(), system.node(), &system, config,
    std::forward<Ts>(xs)...);
}

} // namespace eventd::runtime
