// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/source/plan.hpp"
#include "actors/source/pubsub/google_key.hpp"
#include "actors/source/pubsub/pulled_message.hpp"

/// Takes messages from a subscription of Google Cloud Pub/Sub.
/// https://cloud.google.com/pubsub/docs/reference/rest
namespace eventd::actors {

/// Messages of one pull.
inline constexpr size_t pulled_messages_max = 100;

struct pull_order {
  std::string api;               ///< "https://pubsub.googleapis.com"
  std::string topic;             ///< "projects/shop/topics/orders"
  std::string subscription;      ///< "projects/shop/subscriptions/eventd-1"
  std::string source;            ///< Of the events.
  std::optional<google_key> key; ///< None: the server wants no account.
};

/// Removes the subscription: nobody will pull from it.
http_call remove_subscription(const pull_order& order, int64_t now_ms);

/// Creates the subscription if there is none, then pulls. A message is
/// acknowledged when its event is stored: one that was not comes again, with
/// the same id.
class pull_lane final : public source_lane {
public:
  pull_lane(std::shared_ptr<const pull_order> order, const source_marks& marks);

  source_step next(int64_t now_ms) override;
  void take(outside_answer answer) override;

private:
  enum class question : uint8_t { token, subscribe, pull, acknowledge };

  http_call ask(question what, std::string method, const std::string& path,
                std::string body);
  source_step pull(int64_t now_ms);
  emit_events emit();
  void take_piece(http_reply& reply);
  void take_token(const http_reply& reply);
  void take_messages(const http_reply& reply);
  void refuse(const http_reply& reply);

  std::shared_ptr<const pull_order> order_;
  std::optional<give_up> refusal_;
  question asked_ = question::subscribe; ///< With the last call.
  std::string token_;
  int64_t token_ends_ms_ = 0;
  bool has_subscription_ = false;

  std::string answer_;                        ///< Of a pull: the pieces so far.
  bool has_more_ = false;                     ///< There are further pieces.
  size_t messages_max_ = pulled_messages_max; ///< Of the next pull.
  int64_t pulled_ms_ = 0;                     ///< When the last pull began.
  int64_t pause_ms_ = 0; ///< The least time between two pulls.

  std::deque<pulled_message> held_; ///< Pulled, and not emitted yet.
  std::optional<int64_t> held_ms_;  ///< Since when.
  std::vector<std::string> stored_; ///< To be acknowledged.
  std::string known_; ///< " 1 2 ": messages of the events emitted last.
};

} // namespace eventd::actors
