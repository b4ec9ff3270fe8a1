// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string_view>
#include <vector>

#include "runtime/extensions/engine/message.hpp"
#include "runtime/extensions/engine/rabbitmq/connection.hpp"

namespace eventd::runtime::engine::rabbitmq {

/// The message that a RabbitmqSink publishes for an event.
class outgoing_message {
public:
  explicit outgoing_message(const actors::topic_plan& plan);
  ~outgoing_message();
  outgoing_message(const outgoing_message&) = delete;
  outgoing_message& operator=(const outgoing_message&) = delete;

  /// Fills the members below. They point into the event and into this object,
  /// until the next call.
  /// @errors the properties do not fit into one frame, or cannot be encoded
  result<void> write(const event_view& event, size_t frame_bytes);

  /// Returns the header ce-source, if it is a text.
  std::string_view source() const;

  amqp_basic_properties_t properties{};
  std::string_view body;

private:
  result<void> write_event(const event_view& event, size_t frame_bytes);
  result<void> write_carried(const event_view& event, size_t frame_bytes);

  message_writer writer_;
  std::vector<amqp_table_entry_t> entries_;
  actors::carried_message carried_;
  amqp_pool_t pool_{};
};

} // namespace eventd::runtime::engine::rabbitmq
