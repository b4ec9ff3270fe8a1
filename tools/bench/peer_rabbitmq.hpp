// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "tools/bench/peer_dialect.hpp"

namespace eventd::bench {

/// RabbitMQ, in AMQP 0-9-1 and as the user guest: persistent messages to a
/// quorum queue, each with a confirm. It only publishes.
class rabbitmq_dialect final : public peer_dialect {
public:
  explicit rabbitmq_dialect(std::string queue) : queue_(std::move(queue)) {}

  std::string hello() override;
  std::string prepare() override;
  void append_publish(std::string& out, std::string_view event) override;
  std::string follow() override { return {}; }

private:
  result<void> take_one(std::string_view& input, peer_news& news) override;
  result<void> note(uint64_t method, std::string_view fields, peer_news& news);

  std::string queue_;
  uint64_t confirmed_ = 0;
};

} // namespace eventd::bench
