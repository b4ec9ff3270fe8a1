// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/base/host/engine_driver.hpp"
#include "runtime/base/cloudevents/cloudevents.hpp"
#include "runtime/base/cloudevents/draft.hpp"
#include "runtime/base/cloudevents/text.hpp"

/// Turns events into the messages of an engine, and back, as CloudEvents'
/// protocol bindings say. Threads: one for each object. Blocking: never.
namespace eventd::runtime::engine {

using cloudevents::field;

inline constexpr std::string_view structured_type
  = "application/cloudevents+json";

/// Whether it is one of the headers by which eventd ends loops.
bool ends_loops(std::string_view name);

/// Whether a header goes on with an event, as that of a trace does.
bool goes_on(std::string_view name);

/// Returns the headers over which the AMQP message of an event is spread.
std::span<const std::string> carried_part_names();

/// Writes events in binary mode, unless the plan asks for structured mode or
/// the event is older than CloudEvents 1.0.
///
/// A channel's messages also get the headers that end loops, and the AMQP
/// message that the event carries. A sink's do not.
class message_writer {
public:
  explicit message_writer(const actors::topic_plan& plan);

  /// Fills the members below. They point into the event and into this object,
  /// until the next call.
  void write(const event_view& event);

  std::vector<field> headers;
  /// Kafka and NATS have it among the headers, too.
  std::string_view content_type;
  std::string_view key; ///< `partitionkey`, or empty.
  std::string_view body;
  /// Set if JetStream or Pub/Sub could not keep the whole event.
  std::optional<failure> refusal;

private:
  void add(std::string_view name, std::string_view value);
  void add_message(std::string_view message, std::string_view data_type);

  actors::engine_kind kind_;
  bool is_sink_;
  bool is_structured_;
  std::string text_; ///< Names and encoded values. It must not grow meanwhile.
  std::string json_;
  std::string carried_;
};

/// A message as a driver has got it.
struct message_view {
  std::span<const field> headers;
  std::string_view body;
  std::string_view content_type = {}; ///< If the engine has a place for it.
  std::string_view key = {};          ///< Of a record of Kafka.
  int64_t time_ms = 0;                ///< 0 if it is not known.

  // These are for a message that is no CloudEvent, or lacks them. Its id is
  // `id`, or else made from the partition and the offset.
  std::string_view source = {};
  std::string_view id = {};
  uint32_t partition = 0;
  uint64_t offset = 0;
  /// If not 0, it tells the message from others that get the same id.
  uint64_t digest = 0;
  std::string_view content_encoding = {}; ///< Of a message of RabbitMQ.
  std::string_view carried = {}; ///< The same, as an `actors::carried_message`.
};

struct claimed_event;

/// Collects messages as events. Each becomes exactly one. A flawed CloudEvent
/// is repaired if it has a type. Any other message is the data of a new event,
/// as with Knative's sources.
class page_builder {
public:
  /// @param is_channel takes over the headers that end loops
  page_builder(actors::engine_kind kind, bool is_channel);

  /// @pre for `take_page`, offsets ascend
  void add(const message_view& x);
  /// Adds events that need no conversion. Not for `take_page`.
  void add(const event_batch& events) {
    records_ += events.records();
    count_ += events.size();
  }

  size_t size() const { return count_; }
  size_t bytes() const { return records_.size(); }

  /// These empty the builder. A page also tells of the flawed messages.
  event_batch take_events();
  void move_to(actors::inbox_page& page);
  actors::engine_page take_page(log_offset next);

private:
  /// Events with consecutive offsets and the same time.
  struct run {
    uint32_t index = 0;
    uint64_t offset = 0;
    int64_t time_ms = 0;
  };

  /// A header of the last event that was read in binary mode.
  struct known_header {
    std::string name;
    std::string value;
    std::string attribute;
    size_t index = 0;      ///< In `attributes_`; beyond them if it is none.
    bool is_fixed = false; ///< With another value, the message is not alike.
  };

  bool add_alike(const message_view& x);
  void learn(const message_view& x, size_t begin);
  void keep_headers(const message_view& x);
  void keep_message(const message_view& x);
  bool add_binary(const message_view& x, std::string_view content_type);
  bool add_structured(const message_view& x, std::string_view content_type);
  bool add_unwrapped(const message_view& x, claimed_event& event);
  bool add_claimed(const message_view& x, claimed_event& event);
  void set_digest(const message_view& x);
  void add_foreign(const message_view& x, std::string_view content_type);

  actors::engine_kind kind_;
  bool is_channel_;
  cloudevents::draft draft_;
  std::vector<attribute_view> headers_;
  std::vector<known_header> known_;
  std::vector<attribute_view> attributes_;
  std::string records_;
  uint32_t count_ = 0;
  std::vector<run> runs_;
  std::string lineage_; ///< `headers_` may point into it.
  std::string carried_; ///< The same.
  std::string flaw_;    ///< Of the message that is being added.
  std::vector<log_offset> flawed_;
  std::string warning_; ///< About the last of them.
};

} // namespace eventd::runtime::engine
