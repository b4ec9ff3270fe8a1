// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/extensions/engine/rabbitmq/outgoing_message.hpp"

#include <algorithm>
#include <span>

#include "actors/extensions/queue/field_table.hpp"

namespace eventd::runtime::engine::rabbitmq {

namespace {

failure beyond_frame() {
  return {ec::payload_too_large,
          "the attributes of the event are too large for RabbitMQ"};
}

/// RabbitMQ closes the connection if a header has NaN or infinity.
bool has_only_finite_numbers(const actors::table_field& x) {
  if (x.type == 'F' || x.type == 'A')
    return std::ranges::all_of(x.type == 'F' ? actors::fields_of(x.value)
                                             : actors::items_of(x.value),
                               has_only_finite_numbers);
  if (x.type != 'f' && x.type != 'd')
    return true;
  auto exponent = x.type == 'f' ? 0x7f80U : 0x7ff0U;
  return (storage::byte_reader{x.value}.big_endian<uint16_t>() & exponent)
         != exponent;
}

} // namespace

outgoing_message::outgoing_message(const actors::topic_plan& plan)
  : writer_(plan) {
  init_amqp_pool(&pool_, 4'096);
}

outgoing_message::~outgoing_message() {
  empty_amqp_pool(&pool_);
}

result<void> outgoing_message::write(const event_view& event,
                                     size_t frame_bytes) {
  properties = {};
  return actors::carried_envelope(event) ? write_carried(event, frame_bytes)
                                         : write_event(event, frame_bytes);
}

std::string_view outgoing_message::source() const {
  std::string_view last;
  const auto& table = properties.headers;
  for (const auto& x :
       std::span(table.entries, static_cast<size_t>(table.num_entries)))
    if (text_of(x.key) == "ce-source"
        && (x.value.kind == AMQP_FIELD_KIND_UTF8
            || x.value.kind == AMQP_FIELD_KIND_BYTES))
      last = text_of(x.value.value.bytes);
  return last;
}

result<void> outgoing_message::write_event(const event_view& event,
                                           size_t frame_bytes) {
  writer_.write(event);
  body = writer_.body;
  properties._flags = AMQP_BASIC_DELIVERY_MODE_FLAG | AMQP_BASIC_HEADERS_FLAG;
  properties.delivery_mode = AMQP_DELIVERY_PERSISTENT;
  if (event.id().size() <= name_bytes_max) {
    properties._flags |= AMQP_BASIC_MESSAGE_ID_FLAG;
    properties.message_id = bytes_of(event.id());
  }
  if (writer_.content_type.size() > name_bytes_max) {
    writer_.headers.push_back({"ce-datacontenttype", writer_.content_type});
  } else if (!writer_.content_type.empty()) {
    properties._flags |= AMQP_BASIC_CONTENT_TYPE_FLAG;
    properties.content_type = bytes_of(writer_.content_type);
  }
  size_t bytes = 1'024; // For all but the headers.
  entries_.clear();
  for (const auto& x : writer_.headers) {
    bytes += x.name.size() + x.value.size() + 6;
    if (x.name.size() > name_bytes_max || bytes > frame_bytes)
      return beyond_frame();
    entries_.push_back(text_entry(x.name, x.value));
  }
  properties.headers = {static_cast<int>(entries_.size()), entries_.data()};
  return {};
}

result<void> outgoing_message::write_carried(const event_view& event,
                                             size_t frame_bytes) {
  body
    = actors::body_of(event, actors::envelope::of(event, carried_.properties));
  // RabbitMQ refuses another user than the sink's. With CC, a message could
  // reach queues that the sink does not name.
  carried_.demote_user_id();
  carried_.rename_header("CC", "x-eventd-cc");
  constexpr size_t other_frame_bytes = 21; // With a delivery mode.
  if (carried_.properties.size() + other_frame_bytes > frame_bytes)
    return beyond_frame();
  recycle_amqp_pool(&pool_);
  void* decoded = nullptr;
  auto headers = carried_.parsed().get(actors::property::headers);
  if (!has_only_finite_numbers({"", 'F', headers})
      || amqp_decode_properties(AMQP_BASIC_CLASS, &pool_,
                                bytes_of(carried_.properties), &decoded)
           != AMQP_STATUS_OK)
    return failure{
      ec::invalid_event,
      "a header has a value that RabbitMQ cannot take, such as NaN"};
  properties = *static_cast<amqp_basic_properties_t*>(decoded);
  // The library leaves missing properties undefined.
  if ((properties._flags & AMQP_BASIC_MESSAGE_ID_FLAG) == 0)
    properties.message_id = {};
  if ((properties._flags & AMQP_BASIC_HEADERS_FLAG) == 0)
    properties.headers = {};
  // The sink confirms the event, so it must survive a restart of RabbitMQ.
  properties.delivery_mode = AMQP_DELIVERY_PERSISTENT;
  properties._flags |= AMQP_BASIC_DELIVERY_MODE_FLAG;
  return {};
}

} // namespace eventd::runtime::engine::rabbitmq
