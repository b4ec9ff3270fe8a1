// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "actors/base/protocol/delivery_router.hpp"
#include "actors/kind/destination.hpp"
#include "actors/subscription/inheritance.hpp"

namespace eventd::actors {

/// What an EventTransform does with the result of its expression.
struct transform_order {
  std::string uid;
  std::string namespace_name;
  std::string name;
  std::optional<resolution> sink = {};
  std::shared_ptr<const std::string> ca = nullptr; ///< Of the sink.
  bool changes_reply = false;
  bool discards_reply = false;
};

/// Takes a delivery through the stages of an EventTransform: the expression,
/// the sink, and the expression for the reply. The sender gets one outcome for
/// all of them, so its retries and failed events cover the whole way. Pure.
/// Threads: one.
class transform_relay {
public:
  using handler = std::function<void(result<delivery_outcome>)>;
  using sender = std::function<void(delivery_request, handler)>;

  struct outlets {
    delivery_router router;
    sender to_instance;
    sender to_sink; ///< The request has its `to`.
    std::function<int64_t()> now_ms;
  };

  explicit transform_relay(outlets out) : out_(std::move(out)) {}

  void deliver(const transform_order& order, delivery_request x, handler then);

private:
  struct job {
    transform_order order;
    delivery_request given;
    handler then;
    int64_t end_ms = 0;
  };
  using job_ptr = std::shared_ptr<job>;

  delivery_request request_for(const job& x, event_batch event) const;
  /// If the result is plain JSON, its `reply` wraps that, and its `reply_error`
  /// says why it is no event.
  void evaluate(const job_ptr& x, delivery_request what, handler then) const;
  void evaluate_as_plain(const job_ptr& x, delivery_request what,
                         const std::string& flaw, handler then) const;
  void inherit(const job& x, delivery_outcome& made);
  void send_on(const job_ptr& x, delivery_outcome made);
  void send_or_hold(const job_ptr& x, delivery_request next) const;
  void take_reply(const job_ptr& x, result<delivery_outcome> answer) const;
  void change_reply(const job_ptr& x, delivery_outcome answer) const;

  outlets out_;
  reply_marker lineages_;
};

} // namespace eventd::actors
