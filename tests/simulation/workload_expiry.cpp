// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <list>

#include "actors/extensions/queue/message.hpp"
#include "tests/fixtures/test_events.hpp"
#include "tests/simulation/queue_client.hpp"
#include "tests/simulation/workload.hpp"

namespace eventd::tests {

using namespace actors;

namespace {

/// Messages wait in the queue `parked`, and expire into the queue `expired`.
/// A message has its number as its id.
class expiry_workload final : public workload {
public:
  using workload::workload;

  void begin() override {
    json::object source{{"x-dead-letter-exchange", ""},
                        {"x-dead-letter-routing-key", "expired"},
                        {"x-message-ttl", long_ttl_ms}};
    json::object target;
    source["x-max-priority"] = top_priority;
    // The target is often full, so dead letters have to wait.
    if (cluster_.roll(2) == 0) {
      source["x-dead-letter-strategy"] = "at-least-once";
      target = {{"x-max-length", 1}, {"x-overflow", "reject-publish"}};
    }
    apply(manifest("Queue", "expired", {}, {{"arguments", target}}), [=, this] {
      apply(manifest("Queue", "parked", {}, {{"arguments", source}}), [this] {
        cluster_.after(cluster_.roll_ms(1, 6'000),
                       [this] { consume("expired"); });
        publish_next();
      });
    });
  }

  std::string debt() const override {
    for (size_t id = 0; id < messages_.size(); ++id)
      if (messages_[id].is_confirmed && !messages_[id].is_seen)
        return "the message " + std::to_string(id) + " with a TTL is missing";
    return has_ended_ ? "" : "a message with a TTL gets no answer";
  }

private:
  static constexpr int64_t long_ttl_ms = 3'600'000;
  static constexpr uint64_t top_priority = 3;

  struct fate {
    uint64_t priority = 0;
    int64_t expires_ms = 0; ///< In true time.
    bool is_confirmed = false;
    bool is_seen = false;
  };

  /// Only the head of a queue expires, so short TTLs go with the top priority.
  event_batch new_message() {
    auto priority = cluster_.roll(top_priority + 1);
    auto ttl_ms
      = priority == top_priority ? cluster_.roll_ms(100, 4'000) : long_ttl_ms;
    auto id = std::to_string(messages_.size());
    messages_.push_back({priority, cluster_.now_ms() + ttl_ms});
    std::string priority_byte(1, static_cast<char>(priority));
    auto expiration = std::to_string(ttl_ms);
    message_properties properties;
    properties[property::priority] = priority_byte;
    if (ttl_ms < long_ttl_ms)
      properties[property::expiration] = expiration;
    return with_envelope(one_event(id)[0], {"", "parked", properties.encode()},
                         "", 0);
  }

  void publish_next() {
    if ((has_ended_ = is_winding_down_))
      return consume("parked");
    queue_client::connect(cluster_, "parked", [this](const auto& client) {
      auto queue = client.hub()->routes.queue("default", "parked");
      cluster_.ask_queue(
        client.node, {queue, queue_verb::publish, {new_message()}},
        [this](const result<queue_answer>& answer) {
          messages_.back().is_confirmed = answer.has_value();
          cluster_.tell("the message " + std::to_string(messages_.size() - 1)
                        + " with a TTL: "
                        + (answer ? "done" : answer.error().detail));
          cluster_.after(cluster_.roll_ms(1, 200), [this] { publish_next(); });
        });
    });
  }

  void consume(const std::string& queue) {
    queue_client::connect(cluster_, queue, [this, queue](const auto& client) {
      auto& receiver = receivers_.emplace_back(client, queue);
      receiver.ended = [this, queue] { consume(queue); };
      receiver.deliver = [this, queue, &receiver](const queue_delivery& x) {
        check(x, queue == "expired");
        cluster_.after(cluster_.roll_ms(1, 20), [&receiver, offset = x.offset] {
          receiver.settle(offset, &receiver_sync::acked);
        });
      };
      receiver.pass_seconds();
    });
  }

  void check(const queue_delivery& delivery, bool has_expired) {
    std::string id{delivery.event[0].id()};
    auto& message = messages_.at(std::stoull(id));
    steps_ += std::exchange(message.is_seen, true) ? 0 : 1;
    if (auto left_ms = message.expires_ms - cluster_.now_ms();
        has_expired && left_ms > 0)
      cluster_.fail("the message " + id + " has expired "
                    + std::to_string(left_ms) + " ms early");
    // An unconfirmed message may have arrived after the consumer.
    if (!has_expired && message.is_confirmed && !delivery.is_redelivered
        && std::exchange(last_priority_, message.priority) < message.priority)
      cluster_.fail("the message " + id + " comes after a lower priority");
  }

  std::vector<fate> messages_;
  std::list<model_receiver> receivers_;
  uint64_t last_priority_ = top_priority;
  bool has_ended_ = false;
};

} // namespace

std::unique_ptr<workload> make_expiry_workload(full_cluster& cluster) {
  return std::make_unique<expiry_workload>(cluster);
}

} // namespace eventd::tests
