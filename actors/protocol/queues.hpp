// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "actors/protocol/interfaces.hpp"

/// The messages of QUEUE and EXCHANGE.
namespace eventd::actors {

/// The first version of the protocol between nodes that has queues.
inline constexpr uint32_t queues_protocol = 5;

/// The first with users, policies and priorities.
inline constexpr uint32_t deployments_protocol = 11;

struct route_target; // actors/queue/topology.hpp

/// An EXCHANGE takes only the first two. Nodes send the numbers.
enum class queue_verb : uint8_t {
  inspect, ///< Answers the report.
  publish, ///< Answers when `events` are stored.
  declare, ///< Like `inspect`, but counts as a use of the queue.
  sync,    ///< See `receiver_sync`.
  purge,
  retire, ///< The queue takes no more requests, and deletes its object.
  trace,  ///< Answers the state of the message at `offset`.
};

/// What a receiver waits for. Nodes send the numbers.
enum class receiver_wish : uint8_t {
  nothing,  ///< It only keeps its lease.
  messages, ///< As many as its limit allows, whenever they come.
  one,      ///< One message, or word that there is none.
  leave,    ///< All that it holds goes back to the queue.
};

/// A receiver is a consumer, or somebody who still has open deliveries. It
/// always has one of these waiting at the QUEUE. The next one ends that wait at
/// once.
struct receiver_sync {
  uint64_t id
    = 0; ///< Unique in the cluster. A later receiver has a higher one.
  uint64_t node = 0;
  receiver_wish wish = receiver_wish::nothing;
  uint64_t limit = 0; ///< Of its open deliveries.
  bool is_consumer = false;
  bool is_exclusive = false;
  bool is_urgent = false; ///< Answer at once.
  /// Set in the first request, and after each failure. The receiver then has
  /// exactly the offsets in `held`, whatever the QUEUE believes.
  bool attaches = false;
  std::vector<uint64_t> held = {};
  std::vector<uint64_t> acked = {};
  std::vector<uint64_t> rejected = {};
  std::vector<uint64_t> requeued = {};
  std::vector<uint64_t> unseen = {}; ///< They never reached the client.
  bool is_forced = false;            ///< It leaves only because its node stops.
  int64_t priority = 0;              ///< A consumer's x-priority.
};

struct queue_request {
  std::shared_ptr<const route_target> to; ///< It stays on this node.
  queue_verb verb = queue_verb::inspect;
  std::vector<event_batch> events = {}; ///< One event each.
  receiver_sync sync = {};
  bool if_unused = false;
  bool if_empty = false;
  uint64_t offset = 0;
  bool is_accepted = false; ///< The events come from a queue or an exchange.
};

struct queue_delivery {
  uint64_t offset = 0;
  event_batch event;
  uint64_t returns = 0; ///< How often it has come back to this QUEUE.
  bool is_redelivered = false;
};

/// Where a queue stands.
struct queue_report {
  uint64_t ready = 0; ///< Messages that wait for a consumer.
  uint64_t open = 0;  ///< Delivered, and not acknowledged.
  uint64_t consumers = 0;
  // Since the actor started:
  uint64_t delivered = 0;
  uint64_t acked = 0;
  uint64_t requeued = 0;
  uint64_t dead_lettered = 0;
  uint64_t dropped = 0;  ///< Dead messages that no queue has taken.
  uint64_t refused = 0;  ///< Publishes that found the queue full.
  std::string loss = {}; ///< Why the last one was dropped or refused.
  int64_t lost_ms = 0;
  // Of the oldest message that is not done:
  std::string reason = {}; ///< "NoConsumers". Empty if there is no message.
  std::string message = {};
  uint64_t offset = 0;
  int64_t since_ms = 0; ///< When it was stored; 0 if that is not known yet.
  uint64_t paused = 0;  ///< Ready messages that have come back too often.
};

/// Nodes send the numbers.
enum class message_state : uint8_t { done, ready, open, dying };

struct queue_answer {
  std::vector<queue_delivery> deliveries = {};
  std::vector<uint64_t> refused = {}; ///< Indexes into `events`, ascending.
  /// The messages that are ready, or were before a purge or retire.
  uint64_t count = 0;
  bool is_retired = false;
  message_state state = message_state::done;
  queue_report report = {};
  bool lacks_memory = false; ///< That, and not x-overflow, has refused them.
};

constexpr bool is_valid(queue_verb x) {
  return x <= queue_verb::trace;
}

constexpr bool is_valid(receiver_wish x) {
  return x <= receiver_wish::leave;
}

void each_field(auto& f, receiver_sync& x) {
  f("id", x.id);
  f("node", x.node);
  f("wish", x.wish);
  f("limit", x.limit);
  f("consumer", x.is_consumer);
  f("exclusive", x.is_exclusive);
  f("urgent", x.is_urgent);
  f("attaches", x.attaches);
  f("held", x.held);
  f("acked", x.acked);
  f("rejected", x.rejected);
  f("requeued", x.requeued);
  f("unseen", x.unseen);
  f("forced", x.is_forced);
  f("priority", x.priority);
}

void each_field(auto& f, queue_request& x) {
  f("verb", x.verb);
  f("events", x.events);
  f("sync", x.sync);
  f("unused", x.if_unused);
  f("empty", x.if_empty);
  f("dead", x.is_accepted);
  f("offset", x.offset);
}

void each_field(auto& f, queue_delivery& x) {
  f("offset", x.offset);
  f("event", x.event);
  f("returns", x.returns);
  f("redelivered", x.is_redelivered);
}

void each_field(auto& f, queue_report& x) {
  f("ready", x.ready);
  f("open", x.open);
  f("consumers", x.consumers);
  f("delivered", x.delivered);
  f("acked", x.acked);
  f("requeued", x.requeued);
  f("dead", x.dead_lettered);
  f("dropped", x.dropped);
  f("refused", x.refused);
  f("loss", x.loss);
  f("lost", x.lost_ms);
  f("reason", x.reason);
  f("message", x.message);
  f("offset", x.offset);
  f("since", x.since_ms);
  f("paused", x.paused);
}

void each_field(auto& f, queue_answer& x) {
  f("deliveries", x.deliveries);
  f("refused", x.refused);
  f("count", x.count);
  f("retired", x.is_retired);
  f("state", x.state);
  f("report", x.report);
  f("memory", x.lacks_memory);
}

/// QUEUE, EXCHANGE, and the FORWARDER that leads to all of them.
using queue_actor = caf::typed_actor<
  // Fails: conflict (a condition does not hold), forbidden (an exclusive
  // consumer), payload_too_large (a limit). After an error that is retryable,
  // repeat the request for as long as the object exists.
  caf::replies_to<atom::call, queue_request>::with<queue_answer>>;

} // namespace eventd::actors

// The link sends these as named fields.
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::queue_request)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::queue_answer)
