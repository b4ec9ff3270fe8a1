// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <boost/container/small_vector.hpp>

#include "actors/base/tracing/trace_context.hpp"
#include "storage/model/event.hpp"

/// An AMQP message is an event whose data is the body. All else that a consumer
/// gets is in a private header, the envelope. Pure.
namespace eventd::actors {

struct queue_spec;

inline constexpr std::string_view envelope_header = "eventd-amqp";

/// Has the body if that is not the data, as for an event in structured mode.
inline constexpr std::string_view body_header = "eventd-amqp-body";

std::string_view body_of(const event_view& event);

/// How often the message has died since a client published it. A client that
/// retries a job may send its old x-death along.
inline constexpr std::string_view deaths_header = "eventd-amqp-deaths";

uint64_t deaths_of(const event_view& event);

/// In the order of AMQP's class basic.
enum class property : uint8_t {
  content_type,
  content_encoding,
  headers,
  delivery_mode,
  priority,
  correlation_id,
  reply_to,
  expiration,
  message_id,
  timestamp,
  type,
  user_id,
  app_id,
  cluster_id,
};

/// These attributes of an event become properties of its message.
inline constexpr auto attributes_for_properties
  = std::to_array<std::pair<std::string_view, property>>(
    {{"datacontenttype", property::content_type},
     {"contentencoding", property::content_encoding},
     {"messageid", property::message_id},
     {"correlationid", property::correlation_id},
     {"replyto", property::reply_to}});

/// The bytes of each property, without their length.
class message_properties {
public:
  /// Reads the flags and the list of a content header. It does not look into
  /// the table of headers. @returns none if they are malformed
  static std::optional<message_properties> parse(std::string_view bytes);

  std::string encode() const;

  std::optional<std::string_view>& operator[](property x) {
    return values_.at(static_cast<size_t>(x));
  }

  /// Returns an empty text if the message lacks it.
  std::string_view get(property x) const {
    return values_.at(static_cast<size_t>(x)).value_or("");
  }

private:
  std::array<std::optional<std::string_view>, 14> values_;
};

struct envelope {
  std::string_view exchange;
  std::string_view key;
  std::string_view properties; ///< Encoded, as they came.
  /// Only a carried message has it. See `body_of`.
  std::optional<std::string_view> body = {};

  /// [exchange][key], each after a byte with its length, and the properties.
  std::string encode() const;

  /// Returns none if the event has not come as a message.
  static std::optional<envelope> of(const event_view& event);

  /// The same, but any other event gets its attributes as "ce-" headers, and
  /// unless it carries a message, its type as the key. The result may point
  /// into `memory`.
  static envelope of(const event_view& event, std::string& memory);

  message_properties parsed() const {
    return message_properties::parse(properties).value_or(message_properties{});
  }
};

inline std::string_view body_of(const event_view& event, const envelope& x) {
  return x.body ? *x.body : body_of(event);
}

using routing_key_list = boost::container::small_vector<std::string_view, 1>;

/// Returns the routing key, and those in the headers CC and BCC.
routing_key_list routing_keys(std::string_view key, std::string_view headers);

/// Returns the milliseconds in the header x-delay. Like RabbitMQ's plugin, it
/// takes any number, also as a text. It returns 0 if there is no such number
/// above 0.
int64_t delay_of(std::string_view headers);

/// A message that an exchange has held back has the uid of that exchange here.
/// It is routed when it has entered the log.
inline constexpr std::string_view delayed_header = "eventd-amqp-delayed";

event_batch mark_delayed(const event_view& event, std::string_view uid);

/// Returns the properties with which a delayed message goes on. Its x-delay is
/// negative, so no other exchange holds it back, and it has no BCC.
std::string properties_after_delay(const envelope& x);

/// Returns the properties with this `traceparent`, unless they have one that
/// names another trace, or that eventd cannot read.
std::string properties_with_trace(const envelope& x, trace_context trace);

/// Returns the properties without as many of the largest headers as it takes to
/// fit. The header x-eventd-omitted-headers counts them.
std::string properties_within(const envelope& x, size_t bytes_max);

/// Returns what a headers exchange sees. An event that has not come as a
/// message has its attributes there with and without "ce-". Its type is one
/// more routing key.
std::string headers_to_match(const event_view& event, const envelope& x);

/// Returns one event that `event_writer` has written.
event_batch lone_event(std::string record);

/// Copies one event. A slice would keep its whole log entry in memory.
inline event_batch own_copy(const event_batch& slice) {
  auto copy = lone_event(std::string{slice.records()});
  copy.first_offset = slice.first_offset;
  copy.stored_at = slice.stored_at;
  return copy;
}

/// Returns a copy of the event with this envelope and body.
/// @param token unless it is 0, a log takes the copy for a duplicate only of
///   one with the same token
event_batch with_envelope(const event_view& event, const envelope& x,
                          std::string_view body, uint64_t token,
                          uint64_t deaths = 0);

enum class death_reason : uint8_t { rejected, expired, maxlen, delivery_limit };

std::string_view word_of(death_reason x);

/// Returns the message for the queue's dead letter exchange, with RabbitMQ's
/// headers x-death and x-first-death-*.
event_batch dead_letter_of(const event_view& event, const queue_spec& queue,
                           death_reason why, int64_t now_ms, uint64_t token);

/// Whether a dead letter has died in this queue before, and no consumer has
/// rejected it since. It would go round for ever.
/// @param deaths only so many of the newest count
bool closes_cycle(std::string_view headers, std::string_view queue,
                  uint64_t deaths = UINT64_MAX);

} // namespace eventd::actors
