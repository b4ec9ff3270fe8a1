// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <set>

#include "tests/simulation/full_cluster.hpp"

namespace eventd::tests {

/// A connection of a client. It ends with this run of its node, or when the
/// node is cut off.
struct queue_client {
  full_cluster& cluster;
  size_t node;
  std::string run;
  std::shared_ptr<bool> is_closed = std::make_shared<bool>(false);

  actors::queue_hub* hub() const {
    auto* x = cluster.queues_of(node);
    if (!x || x->run != run || cluster.map_of(node).is_cut_off())
      *is_closed = true;
    return *is_closed ? nullptr : x;
  }

  /// Like a handshake, it waits until the node knows the queue.
  static void connect(full_cluster& cluster, const std::string& queue,
                      const std::function<void(const queue_client&)>& then) {
    auto node = cluster.any_node();
    if (auto* x = cluster.queues_of(node);
        x && x->routes.queue("default", queue)
        && !cluster.map_of(node).is_cut_off())
      return then({cluster, node, x->run});
    cluster.after(100, [=, &cluster] { connect(cluster, queue, then); });
  }
};

using sync_list = std::vector<uint64_t> actors::receiver_sync::*;

/// Talks to a QUEUE as runtime/extensions/amqp/receiver.cpp does.
class model_receiver {
public:
  model_receiver(queue_client client, const std::string& queue)
    : client_(std::move(client)),
      target_(client_.hub()->routes.queue("default", queue)),
      id_(client_.hub()->new_receiver()), limit_(1 + client_.cluster.roll(30)) {
  }

  std::function<void(const actors::queue_delivery&)> deliver;
  std::function<void()> ended;

  void settle(uint64_t offset, sync_list how) {
    open_.erase(open_.find(offset));
    (next_.*how).push_back(offset);
    flush();
  }

  void pass_seconds() {
    if (!client_.hub())
      return ended();
    if (!sent_.empty() && asked_node_ != queue_node())
      fail();
    flush();
    client_.cluster.after(1'000, [this] { pass_seconds(); });
  }

private:
  static void add(std::vector<uint64_t>& to, const auto& more) {
    to.insert(to.end(), more.begin(), more.end());
  }

  uint64_t queue_node() const {
    return client_.hub()->wiring.map->owner(target_->shard);
  }

  void flush() {
    auto has_update = !next_.acked.empty() || !next_.rejected.empty()
                      || !next_.requeued.empty();
    if (!client_.hub() || is_pausing_
        || sent_.size() >= (is_attached_ && has_update ? 2 : 1))
      return;
    auto& x = sent_[++requests_] = std::exchange(next_, {});
    x.id = id_;
    x.node = client_.node + 1;
    x.demand = actors::receiver_demand::messages;
    x.limit = limit_;
    x.is_consumer = true;
    x.is_urgent = x.attaches = !is_attached_;
    if (x.attaches) {
      add(x.held, open_);
      add(x.held, x.acked);
      add(x.held, x.rejected);
    }
    asked_node_ = queue_node();
    client_.cluster.ask_queue(
      client_.node, {target_, actors::queue_verb::sync, {}, x},
      [this, number = requests_](const auto& y) { take(number, y); });
  }

  void take(uint64_t number, const result<actors::queue_answer>& x) {
    if (!client_.hub() || !sent_.contains(number))
      return;
    if (!x
        && (!is_retryable(x.error())
            || !client_.hub()->routes.newest(*target_)))
      return client_.cluster.fail("a consumer is cancelled: "
                                  + x.error().detail);
    if (!x || number != sent_.begin()->first)
      return fail();
    recent_acks_ = sent_.extract(number).mapped().acked;
    is_attached_ = true;
    for (const auto& each : x->deliveries) {
      open_.insert(each.offset);
      deliver(each);
    }
    flush();
  }

  void fail() {
    for (const auto& [number, x] : std::exchange(sent_, {})) {
      add(next_.acked, x.acked);
      add(next_.rejected, x.rejected);
    }
    add(next_.acked, std::exchange(recent_acks_, {}));
    is_attached_ = false;
    is_pausing_ = true;
    client_.cluster.after(client_.cluster.roll_ms(1, 100), [this] {
      is_pausing_ = false;
      flush();
    });
  }

  const queue_client client_;
  const actors::target_ptr target_;
  const uint64_t id_;
  const uint64_t limit_;
  actors::receiver_sync next_;
  std::map<uint64_t, actors::receiver_sync> sent_;
  std::multiset<uint64_t> open_;
  std::vector<uint64_t> recent_acks_;
  uint64_t requests_ = 0;
  uint64_t asked_node_ = 0;
  bool is_attached_ = false;
  bool is_pausing_ = false;
};

} // namespace eventd::tests
