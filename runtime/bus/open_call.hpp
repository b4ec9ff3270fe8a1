// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <string>

#include "actors/protocol/groups.hpp"
#include "runtime/net/net.hpp"

namespace eventd::runtime {

class bus;

/// One call, from its request to its end.
class open_call {
public:
  /// Sets the `id` and `wait_ms` of the call itself.
  open_call(bus& on, std::string group, actors::group_verb::call call);

  /// Returns the call when it has ended. Returns an operation as soon as it has
  /// begun.
  /// @errors the reason why no member has got the call
  task<result<actors::call_view>>
  run(std::function<void(const actors::call_row&)> on_progress = {});

  void cancel();
  bool is_cancelled() const { return is_cancelled_; }

private:
  bus& bus_;
  const std::string group_;
  actors::group_verb::call call_;
  bool is_cancelled_ = false;
};

} // namespace eventd::runtime
