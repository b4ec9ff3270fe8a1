// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <unordered_map>

#include "actors/group/group_batch.hpp"
#include "runtime/base/net/io_actor.hpp"

namespace eventd::runtime {

class bus;

/// A request to a GROUP, and who gets its answer.
struct group_ask {
  actors::shared_group_request request;
  /// Gets the outcome, once. It may be empty.
  std::function<void(result<actors::group_answer>&)> then = {};
  /// Gets what a GROUP on this node pushes to a `take`. If it returns false,
  /// that push is the outcome, and later ones are dropped.
  std::function<bool(actors::group_answer&)> on_push = {};
  /// Once it is true, the request is not tried again.
  const bool* is_given_up = nullptr;
};

inline actors::shared_group_request shared_request(actors::group_request&& x) {
  return std::make_shared<const actors::group_request>(std::move(x));
}

/// Lets a `std::function` hold the handler of a coroutine.
template <class Handler>
auto copyable(Handler handler) {
  return
    [shared = std::make_shared<Handler>(std::move(handler))](auto& outcome) {
      auto then = std::move(*shared);
      std::move(then)(std::move(outcome));
    };
}

/// Asks all GROUPs for one bus. The requests of one turn of the thread go to
/// their group in one message. While the group has no leader, it repeats them.
/// Threads: the I/O thread.
class group_client final : public io_actor {
public:
  group_client(caf::actor_config& config, bus& on);

  const char* name() const override { return "eventd.group_client"; }

  /// Does the work of `bus::ask_group`. No handler runs inside the call.
  void ask(group_ask request);

  /// The same for a coroutine, which takes the place of `then`.
  task<result<actors::group_answer>> answer_to(group_ask request);

  // As in `bridge`:
  void sweep();
  void interrupt_waits();
  /// Fails the requests that a GROUP may hold back now, but no later ones.
  void end_waits(const failure& why);
  void close();

private:
  struct pending {
    group_ask what;
    int64_t began_ms = 0;
    int64_t deducted_ms = 0; ///< From the time that the request had left.
    uint64_t tries = 0;
    uint64_t deadline_s = 0;
    uint64_t batch = 0; ///< The id of the message that it went in.
    bool waits = false; ///< The GROUP may hold the answer back.
  };

  result<void> admit(const pending& entry);
  result<void> check_versions(std::string_view novelty);
  void send(pending&& entry);
  void flush();
  void handle(caf::mailbox_element& message) override;
  void take(actors::group_answers& all);
  void take_failure(uint64_t id, const failure& why);
  void finish(uint64_t id, result<actors::group_answer>& answer);
  void fail_where(const failure& why,
                  const std::function<bool(const pending&)>& applies);
  task<> retry(pending entry, failure why);

  bus& bus_;
  std::unordered_map<uint64_t, pending> pending_; ///< By id.
  std::vector<actors::group_batch> unsent_;       ///< Of this turn, in order.
  uint64_t batch_id_ = 0; ///< Of the last one in `unsent_`.
  uint64_t last_id_ = 0;
  uint64_t versions_valid_s_ = 0; ///< When to check node versions again.
  bool refuses_waits_ = false;
  bool is_closed_ = false;
};

} // namespace eventd::runtime
