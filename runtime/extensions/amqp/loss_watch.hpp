// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "actors/extensions/queue/topology.hpp"

namespace eventd::runtime::amqp {

/// Notices that a connection has lost a queue or exchange by a fault of a node.
/// The connection must close then, because client libraries declare and consume
/// again only after a reconnect. Pure, but for reading the routes.
class loss_watch {
public:
  /// The client has declared a queue in the memory of its own node.
  void declared_here(const actors::target_ptr& queue) {
    local_.try_emplace(queue->uid, queue);
  }

  /// The client has declared something that was there. It may be left from the
  /// client's last connection, and go with that.
  void declared_again(const actors::target_ptr& x) {
    if (x->spec().auto_deletes || x->node() != 0)
      leftovers_[x->uid] = {x};
  }

  /// The client has consumed from it, bound something to it, or deleted it.
  void used(const actors::route_target& x) {
    leftovers_.erase(x.uid);
    if (x.queue)
      cancelled_.erase(x.queue->name);
  }

  /// The client got only basic.cancel for this lost queue.
  void cancelled(const actors::target_ptr& queue) {
    cancelled_[queue->spec().name] = queue;
  }

  /// Returns those that have gone between their declaration and their first
  /// use.
  std::vector<actors::target_ptr> swept(const actors::topology& routes) const {
    std::vector<actors::target_ptr> gone;
    for (const auto& [uid, x] : leftovers_)
      if (x.target->is_lost() || !routes.newest(*x.target))
        gone.push_back(x.target);
    return gone;
  }

  /// Returns a lost queue whose node is there again, or null.
  actors::target_ptr lost(const std::function<bool(uint64_t)>& is_away) const {
    for (const auto* all : {&local_, &cancelled_})
      for (const auto& [key, queue] : *all)
        if (queue->is_lost() && !is_away(queue->node()))
          return queue;
    return nullptr;
  }

  /// Forgets old leftovers, and the queues that were deleted on purpose.
  void pass_second(const actors::topology& routes) {
    std::erase_if(local_, [&](const auto& x) {
      return !routes.newest(*x.second) && !x.second->is_lost();
    });
    for (auto& [uid, x] : leftovers_)
      x.left_ms -= 1'000;
    std::erase_if(leftovers_,
                  [](const auto& x) { return x.second.left_ms <= 0; });
  }

private:
  struct leftover {
    actors::target_ptr target;
    int64_t left_ms = actors::rebind_wait_ms;
  };

  std::map<std::string, actors::target_ptr> local_;     ///< By uid.
  std::map<std::string, actors::target_ptr> cancelled_; ///< By name.
  std::map<std::string, leftover> leftovers_;           ///< By uid.
};

} // namespace eventd::runtime::amqp
