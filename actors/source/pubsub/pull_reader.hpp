// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "actors/source/plan.hpp"
#include "actors/source/pubsub/client.hpp"
#include "actors/source/pubsub/held_messages.hpp"

/// Takes messages from a subscription of Google Cloud Pub/Sub.
/// https://cloud.google.com/pubsub/docs/reference/rest
namespace eventd::actors {

struct pull_order {
  std::string api;               ///< "https://pubsub.googleapis.com"
  std::string topic;             ///< "projects/shop/topics/orders"
  std::string subscription;      ///< "projects/shop/subscriptions/eventd-1"
  std::string source;            ///< The `source` of the events.
  std::optional<google_key> key; ///< None for an emulator without accounts.
  bool sink_is_log = false;
};

/// Returns the call that deletes the subscription.
http_call remove_subscription(const pull_order& order, int64_t now_ms);

/// Creates the subscription if there is none, then pulls. The reader
/// acknowledges a message when its event is stored. Otherwise the message comes
/// again, with the same id. The reader gives back a refused or skipped message
/// if the subscription has a dead letter policy, and acknowledges it if not.
///
/// A subscription outlives its topic, and never gets a message of a new topic
/// with the same name. Its pulls are just empty. So the reader checks the
/// subscription after an empty pull, and replaces it if its topic is gone.
class pull_reader final : public source_reader {
public:
  pull_reader(std::shared_ptr<const pull_order> order,
              const source_marks& marks);

  source_step next(int64_t now_ms) override;
  void take(host_answer answer) override;
  bool recover(const failure& why, int64_t now_ms) override;
  bool settle(uint64_t ticket, bool has_arrived) override;
  bool can_leave() const override { return true; }
  void leave(uint64_t ticket, source_marks& emitted) override {
    emitted = held_.leave(ticket);
  }
  std::vector<inbox_receipt> take_unconfirmed(bool is_ending) override;
  bool is_at_work() const override;
  std::string obstacle() const override;

private:
  enum class question : uint8_t {
    token,
    subscribe,
    inspect,
    unsubscribe,
    pull,
    receipt,
  };

  http_call ask(question asked, std::string method, const std::string& path,
                std::string body = {});
  source_step pull();
  http_call tell(const pull_receipt& receipt);
  void take_pull(http_reply& reply);
  void take_messages(const json_items& answer, size_t bytes);
  bool take_cut();
  void end_empty_pull(bool is_drained);
  void take_token(const http_reply& reply);
  void take_subscribed(const http_reply& reply);
  void take_subscription(const http_reply& reply);
  void refuse(const http_reply& reply);

  std::shared_ptr<const pull_order> order_;
  pubsub_client client_;
  std::optional<give_up> refusal_;
  int64_t now_ms_ = 0;
  question asked_ = question::subscribe; ///< What the last call asked.

  bool had_messages_; ///< An earlier reader has left marks.
  bool has_subscription_ = false;
  bool must_inspect_ = false;
  int64_t inspected_ms_ = 0; ///< When the reader last checked the subscription.
  bool has_warned_ = false;  ///< It has warned that checks are forbidden.
  bool is_orphan_ = false;   ///< Its topic was deleted.
  bool is_drained_ = false;  ///< The subscription has no message left.
  int64_t redelivered_ms_ = 0; ///< When all dropped messages have come again.

  /// The reply to the pull. It has a body only if it is an error.
  http_reply reply_;
  json_items answer_;     ///< The pieces of the pull's answer so far.
  bool has_more_ = false; ///< There are further pieces.
  size_t pull_size_ = 0;  ///< How many messages the last pull asked for.
  int64_t pulled_ms_ = 0; ///< When the last pull began.
  int64_t pause_ms_ = 0;  ///< The minimum time between two pulls.

  held_messages held_;
};

} // namespace eventd::actors
