// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/net/io_actor.hpp"

#include <boost/asio/post.hpp>

namespace eventd::runtime {

io_actor::io_actor(caf::actor_config& config, net::io_context& context)
  : caf::monitorable_actor(config), context_(context) {}

void io_actor::enqueue(caf::mailbox_element_ptr what, caf::execution_unit*) {
  {
    std::lock_guard guard{mutex_};
    if (open_) {
      inbox_.push_back(std::move(what));
      if (scheduled_)
        return;
      scheduled_ = true;
      // Posts under the lock, so that `close_inbox` cannot run in between and
      // the context still lives.
      net::post(context_, [this, alive = strong()] { drain(); });
      return;
    }
  }
  refuse(*what);
}

/// CAF's own bounce would say that the receiver died, and a SUBSCRIPTION would
/// count that as an attempt.
void io_actor::refuse(caf::mailbox_element& what) {
  if (!what.sender || !what.mid.is_request())
    return;
  auto* to = caf::actor_cast<caf::abstract_actor*>(what.sender);
  to->eq_impl(what.mid.response_id(), strong(), nullptr, to_caf(node_stops()));
}

void io_actor::drain() {
  {
    std::lock_guard guard{mutex_};
    scheduled_ = false;
    std::swap(inbox_, batch_);
  }
  for (auto& what : batch_)
    handle(*what);
  batch_.clear();
}

void io_actor::close_inbox() {
  std::vector<caf::mailbox_element_ptr> left;
  {
    std::lock_guard guard{mutex_};
    open_ = false;
    left.swap(inbox_);
  }
  for (auto& what : left)
    refuse(*what);
}

} // namespace eventd::runtime
