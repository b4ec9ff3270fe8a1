// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

#include <caf/actor_cast.hpp>
#include <caf/actor_system.hpp>
#include <caf/detail/type_list.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/response_type.hpp>
#include <caf/unit.hpp>

#include "actors/base/protocol/interfaces.hpp"
#include "runtime/base/net/io_actor.hpp"
#include "runtime/base/net/net.hpp"
#include "storage/model/limits.hpp"

namespace eventd::runtime {

/// Where the outcome of one attempt is answered.
using delivery_promise = io_promise<actors::delivery_outcome>;

/// What a bridge does with messages that are no answers. Called on its I/O
/// thread only; must not block.
class bridge_roles {
public:
  virtual ~bridge_roles() = default;
  virtual void on_deliver(actors::delivery_request&& request,
                          delivery_promise promise)
    = 0;
  virtual void on_route(const std::string& key,
                        const actors::channel_actor& channel)
    = 0;
  virtual void on_unroute(const std::string& key) = 0;
};

/// A coroutine that waits for an actor.
class pending_ask {
public:
  virtual ~pending_ask() = default;
  virtual void complete(caf::type_erased_tuple& answer) = 0;
  virtual void fail(failure why) = 0;
};

/// The answer to a request as one of our failures, if it is an error.
std::optional<failure> failure_in(const caf::type_erased_tuple& answer);

/// The actor through which coroutines of one I/O context ask all others. Plays
/// DISPATCHER and ROUTE WATCHER.
class bridge final : public io_actor {
public:
  bridge(caf::actor_config& config, net::io_context& context,
         bridge_roles& roles)
    : io_actor(config, context), roles_(roles) {}

  const char* name() const override { return "eventd.bridge"; }

  /// Sends a request and waits for its answer:
  /// `auto stored = co_await bridge.ask(channel, atom::append_v, batch);`
  /// The answer is a `result` of what the interface says.
  /// @errors what the actor answers; `ec::timeout` after
  ///   `limits::ask_timeout_s`; `ec::overloaded`; `ec::shutting_down`
  template <class Handle, class... Ts>
  auto ask(const Handle& to, Ts... xs) {
    return start(limits::ask_timeout_s, false, to, std::move(xs)...);
  }

  /// The same with another timeout.
  template <class Handle, class... Ts>
  auto ask_within(uint64_t timeout_s, const Handle& to, Ts... xs) {
    return start(timeout_s, false, to, std::move(xs)...);
  }

  /// The same for a question whose answer may be long in coming. It ends with
  /// `ec::shutting_down` when the node drains or is cut off.
  template <class Handle, class... Ts>
  auto wait_for(uint64_t timeout_s, const Handle& to, Ts... xs) {
    return start(timeout_s, true, to, std::move(xs)...);
  }

  /// Like `ask`, without a coroutine. `handler` gets the `result`, and never
  /// runs inside the call.
  template <class Handler, class Handle, class... Ts>
  void ask_then(Handler handler, const Handle& to, Ts... xs) {
    send(limits::ask_timeout_s, false, std::move(handler), to,
         std::move(xs)...);
  }

  /// Call once a second: fails what waited too long.
  void sweep();

  /// Fails all that `wait_for` holds now.
  void end_waits(const failure& why);

  /// Fails all that `wait_for` holds, now and from now on.
  void interrupt_waits();

  /// Fails all that waits and refuses everything from now on; after it no
  /// handler is posted any more. The I/O context may be destroyed then.
  void close();

  actors::dispatcher_actor dispatcher() {
    return caf::actor_cast<actors::dispatcher_actor>(strong());
  }

  actors::route_watcher_actor route_watcher() {
    return caf::actor_cast<actors::route_watcher_actor>(strong());
  }

private:
  /// One that waits. Its place in the table and `life` make its message id.
  struct slot {
    std::unique_ptr<pending_ask> who;
    uint64_t deadline = 0; ///< Unit: sweeps.
    uint32_t life = 0;
    bool is_wait = false;
  };

  template <class T, class Handler>
  class pending final : public pending_ask {
  public:
    explicit pending(Handler handler) : handler_(std::move(handler)) {}

    void complete(caf::type_erased_tuple& answer) override {
      if (auto why = failure_in(answer))
        return fail(std::move(*why));
      if constexpr (std::is_same_v<T, caf::unit_t>)
        return finish(caf::unit);
      else if (answer.match_elements<T>())
        return finish(answer.move_if_unshared<T>(0));
      else
        return fail({ec::internal, "an actor gave an answer of another type"});
    }

    void fail(failure why) override { finish(std::move(why)); }

  private:
    void finish(result<T> x) {
      auto handler = std::move(handler_);
      std::move(handler)(std::move(x));
    }

    Handler handler_;
  };

  template <class Handle, class... Ts>
  using answer_of = caf::detail::tl_head_t<
    caf::response_type_t<typename Handle::signatures, Ts...>>;

  template <class Handler, class Handle, class... Ts>
  void send(uint64_t timeout_s, bool is_wait, Handler handler, const Handle& to,
            Ts... xs) {
    auto who = std::make_unique<pending<answer_of<Handle, Ts...>, Handler>>(
      std::move(handler));
    if (auto mid = expect(std::move(who), timeout_s, is_wait))
      caf::actor_cast<caf::abstract_actor*>(to)->eq_impl(
        *mid, strong(), nullptr, std::move(xs)...);
  }

  template <class Handle, class... Ts>
  auto start(uint64_t timeout_s, bool is_wait, const Handle& to, Ts... xs) {
    return net::async_initiate<decltype(use_task),
                               void(result<answer_of<Handle, Ts...>>)>(
      [this, timeout_s, is_wait, to](auto handler, Ts... args) {
        this->send(timeout_s, is_wait, std::move(handler), to,
                   std::move(args)...);
      },
      use_task, std::move(xs)...);
  }

  /// Keeps `who` until its answer comes. Past `limits::bridge_asks_max` or
  /// after `close` there is no id, and `who` fails in a later handler.
  std::optional<caf::message_id> expect(std::unique_ptr<pending_ask> who,
                                        uint64_t timeout_s, bool is_wait);
  void handle(caf::mailbox_element& what) override;
  void handle_answer(caf::mailbox_element& what);
  std::unique_ptr<pending_ask> release(size_t index);

  bridge_roles& roles_;
  std::vector<slot> slots_;
  std::vector<uint32_t> free_slots_;
  uint64_t sweeps_ = 0;
  bool waits_interrupted_ = false;
  bool closed_ = false;
};

} // namespace eventd::runtime
