// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>

#include "actors/group/group_batch.hpp"
#include "runtime/base/net/net.hpp"

namespace eventd::runtime {

class bus;

/// One call, from its request to its end. It must live until then.
class open_call {
public:
  /// Gets the call when it has ended, and an operation as soon as it has begun.
  /// An error says why no member got it. The handler may destroy this object.
  using end_handler = std::function<void(result<actors::call_view>&)>;

  std::function<void(const actors::call_row&)> on_progress;

  /// Sets the `id` and `wait_ms` of the call itself.
  /// @pre the request is a `call`
  open_call(bus& on, actors::group_request&& request);

  /// `on_end` never runs inside this function.
  void start(end_handler on_end);

  /// The same for a coroutine.
  task<result<actors::call_view>> run();

  void cancel();
  bool is_cancelled() const { return is_cancelled_; }

private:
  const actors::group_verb::call& call() const;
  void take_first(result<actors::group_answer>& answer);
  void take(result<actors::group_answer>& answer);
  void end(result<actors::call_view> outcome);

  bus& bus_;
  actors::shared_group_request request_;
  end_handler on_end_;
  uint64_t after_ = 0; ///< The last revision that it has seen.
  bool is_cancelled_ = false;
};

} // namespace eventd::runtime
