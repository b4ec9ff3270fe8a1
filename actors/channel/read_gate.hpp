// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/channel/channel_host.hpp"

namespace eventd::actors {

/// Holds reads back until the channel knows its offsets, and until it is sure
/// that this node leads. A leader that was cut off does not know it yet, and
/// its answer could lack events that the new leader has acknowledged.
class read_gate {
public:
  explicit read_gate(const channel_host& host) : host_(host) {}

  static caf::error lost_term() {
    return to_caf(failure{ec::not_leader,
                          "another node has led the shard in the meantime"});
  }

  bool is_open() const { return is_open_; }
  raft_term term() const { return term_; }

  void open(raft_term term) {
    EVENTD_ASSERT(!is_open_);
    is_open_ = true;
    term_ = term;
    for (auto& x : std::exchange(early_, {}))
      x.answer();
  }

  void refuse_all(const caf::error& why) {
    for (auto& x : std::exchange(early_, {}))
      x.promise.deliver(why);
  }

  /// Calls `answer` with the promise of the current request, now or later.
  template <class T>
  caf::result<T> when_open(auto answer) {
    auto promise = host_.self()->make_response_promise<T>();
    if (is_open_)
      answer(promise);
    else if (early_.size() >= limits::channel_waiters_max)
      promise.deliver(too_many());
    else
      early_.push_back({promise, [=]() mutable { answer(promise); }});
    return promise;
  }

  template <class T>
  caf::result<T> when_leading(auto answer) {
    return when_open<T>([this, answer](promise_of<T>& promise) {
      if (surely_leads())
        answer(promise);
      else if (confirming_ >= limits::channel_waiters_max)
        promise.deliver(too_many());
      else
        confirm(promise, answer);
    });
  }

private:
  struct early_read {
    caf::response_promise promise;
    std::function<void()> answer;
  };

  static caf::error too_many() {
    return to_caf(
      failure{ec::overloaded, "too many readers are waiting for the channel"});
  }

  raft_term lead_term() const {
    return host_.wiring().map->lead_term(host_.info().shard);
  }

  /// If this node has lost the leadership and won it again, another leader may
  /// have stored more events.
  bool is_same_term() const {
    return !host_.wiring().map || (term_.value != 0 && lead_term() == term_);
  }

  /// A channel in memory needs no lease: no other node has its events.
  bool surely_leads() const {
    const auto& map = host_.wiring().map;
    if (host_.info().in_memory || !map)
      return is_same_term();
    auto now = host_.self()->clock().now().time_since_epoch();
    return now / std::chrono::microseconds{1}
           < map->lease_end_us(host_.info().shard, term_);
  }

  void confirm(auto promise, auto answer) {
    ++confirming_;
    host_.ask(host_.shard(), atom::confirm_v)
      .then(
        [this, answer, promise](raft_index) mutable {
          --confirming_;
          if (is_same_term())
            return answer(promise);
          promise.deliver(lost_term());
          // A node that no longer leads closes the channel anyway.
          if (lead_term().value != 0)
            host_.stop(lost_term());
        },
        [this, promise](const caf::error& why) mutable {
          --confirming_;
          promise.deliver(why);
        });
  }

  const channel_host& host_;
  bool is_open_ = false;
  raft_term term_; ///< The term in which the channel learnt its offsets.
  std::vector<early_read> early_;
  size_t confirming_ = 0; ///< Reads that wait for the shard.
};

} // namespace eventd::actors
