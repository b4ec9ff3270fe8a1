// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/base/protocol/erase.hpp"
#include "actors/base/protocol/interfaces.hpp"

/// The messages of QUEUE and EXCHANGE.
namespace eventd::actors {

struct route_target; // actors/extensions/queue/topology.hpp

/// An EXCHANGE takes only the first two. Nodes send the numbers.
enum class queue_verb : uint8_t {
  inspect, ///< Answers the report.
  publish, ///< Answers when `events` are stored.
  declare, ///< Like `inspect`, but counts as a use of the queue.
  sync,    ///< See `receiver_sync`.
  purge,
  retire, ///< The queue takes no more requests, and deletes its object.
  trace,  ///< Answers the state of the message at `offset`.
  // Since `feature::amqp_management`:
  peek, ///< See `peek_query`.
  /// Ends the claim `sync.id`, and removes the messages in `sync.acked`.
  release,
  /// Like `publish`, but it displaces no message. If only some fit, it refuses
  /// all, and answers their number as `count`.
  offer,
  /// Removes the messages that its log has erased, and those of `selection`
  /// that no log has. Since `feature::erased_events`.
  erase,
};

/// What a receiver waits for. Nodes send the numbers.
enum class receiver_demand : uint8_t {
  nothing,  ///< It only keeps its lease.
  messages, ///< As many as its limit allows, whenever they come.
  one,      ///< One message, or word that there is none.
  leave,    ///< All that it holds goes back to the queue.
};

/// Tells people which process has a connection. The texts may be any bytes.
struct client_name {
  std::string connection = {}; ///< Its id.
  std::string name = {};       ///< The client's own `connection_name`.
  std::string user = {};
  std::string host = {};
  uint16_t port = 0; ///< 0 behind a proxy.
  uint64_t node = 0;
};

struct receiver_name {
  client_name client = {};
  std::string tag = {}; ///< Empty for basic.get.
  uint16_t channel = 0;
  uint64_t prefetch = 0;
  bool no_ack = false;
};

struct receiver_intro {
  receiver_name who = {};
  /// When the client got each message of `receiver_sync::held`.
  std::vector<uint64_t> held_ms = {};
};

/// A receiver is a consumer, or somebody who still has open deliveries. It
/// always has one of these waiting at the QUEUE. The next one ends that wait at
/// once.
struct receiver_sync {
  uint64_t id
    = 0; ///< Unique in the cluster. A later receiver has a higher one.
  uint64_t node = 0;
  receiver_demand demand = receiver_demand::nothing;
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
  /// With `attaches`: a `receiver_intro`. As text, it costs the others little.
  std::string intro = {};
};

/// Selects ready messages in the order of delivery. With a `sync.id`, the
/// caller claims them: no consumer gets them until `release`.
struct peek_query {
  uint64_t count = 0; ///< For `inspect`: how many receivers to list.
  uint64_t skip = 0;
  /// If it is set, they come in the order of their offsets, up to `before`.
  std::optional<uint64_t> from = {};
  std::optional<uint64_t> before = {};
  std::optional<uint64_t> only = {}; ///< This one, even if it is open.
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
  peek_query peek = {};
  std::shared_ptr<const erase_selection> selection = nullptr;
};

struct queue_delivery {
  uint64_t offset = 0;
  event_batch event;
  uint64_t returns = 0; ///< How often it has come back to this QUEUE.
  bool is_redelivered = false;
};

struct receiver_report {
  receiver_name who = {}; ///< An older node tells only `client.node`.
  bool is_consumer = false;
  bool is_exclusive = false;
  bool is_active = false; ///< False while another is the single active one.
  int64_t priority = 0;
  uint64_t open = 0;
  // The message in question, or else the one that it has held longest:
  uint64_t offset = 0;
  int64_t since_ms = 0; ///< 0 if that is not known.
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
  int64_t since_ms = 0;   ///< When it was stored; 0 if that is not known yet.
  uint64_t paused = 0;    ///< Ready messages that have come back too often.
  uint64_t published = 0; ///< Since the actor started.
  int64_t idle_ms = 0;    ///< Since the last publish, delivery or ack.
  // Messages in 1 000 s, at the pace of the last 5 s:
  uint64_t publish_rate = 0;
  uint64_t deliver_rate = 0;
  uint64_t ack_rate = 0;
  /// Without `peek.count`, only the holder of the oldest or traced message.
  std::vector<receiver_report> receivers = {};
  uint64_t held_letters = 0; ///< With the strategy at-least-once.
};

/// Nodes send the numbers.
enum class message_state : uint8_t { done, ready, open, dying };

struct peeked_message {
  queue_delivery delivery;
  int64_t stored_ms = 0;
  message_state state = message_state::done; ///< Before a claim.
};

struct queue_answer {
  std::vector<queue_delivery> deliveries = {};
  std::vector<uint64_t> refused = {}; ///< Indexes into `events`, ascending.
  /// The messages that are ready, or were before a purge or retire.
  uint64_t count = 0;
  bool is_retired = false;
  message_state state = message_state::done;
  /// None or one. Most answers have none, and so they are cheap to move.
  std::vector<queue_report> reports = {};
  bool lacks_memory = false; ///< That, and not x-overflow, has refused them.
  std::vector<peeked_message> messages = {};
  uint64_t end = 0; ///< After a peek: the offset of the next new message.
  bool may_have_more = false; ///< Even if `messages` is empty.
  std::shared_ptr<const erase_tally> erased = nullptr; ///< Null: all zero.

  const queue_report& report() const {
    static const queue_report none;
    return reports.empty() ? none : reports.front();
  }
};

constexpr bool is_valid(queue_verb x) {
  return x <= queue_verb::erase;
}

constexpr bool is_valid(receiver_demand x) {
  return x <= receiver_demand::leave;
}

void each_field(auto& f, client_name& x) {
  f("connection", x.connection);
  f("name", x.name);
  f("user", x.user);
  f("host", x.host);
  f("port", x.port);
  f("node", x.node);
}

void each_field(auto& f, receiver_name& x) {
  f("client", x.client);
  f("tag", x.tag);
  f("channel", x.channel);
  f("prefetch", x.prefetch);
  f("no_ack", x.no_ack);
}

void each_field(auto& f, receiver_intro& x) {
  f("who", x.who);
  f("held", x.held_ms);
}

void each_field(auto& f, receiver_report& x) {
  f("who", x.who);
  f("consumer", x.is_consumer);
  f("exclusive", x.is_exclusive);
  f("active", x.is_active);
  f("priority", x.priority);
  f("open", x.open);
  f("offset", x.offset);
  f("since", x.since_ms);
}

void each_field(auto& f, peek_query& x) {
  f("count", x.count);
  f("skip", x.skip);
  f("from", x.from);
  f("before", x.before);
  f("only", x.only);
}

void each_field(auto& f, peeked_message& x) {
  f("delivery", x.delivery);
  f("stored", x.stored_ms);
  f("state", x.state);
}

void each_field(auto& f, receiver_sync& x) {
  f("id", x.id);
  f("node", x.node);
  f("wish", x.demand);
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
  f("intro", x.intro);
  f("priority", x.priority);
}

void each_field(auto& f, queue_request& x) {
  f("verb", x.verb);
  f("events", x.events);
  f("sync", x.sync);
  f("unused", x.if_unused);
  f("empty", x.if_empty);
  f("dead", x.is_accepted);
  f("peek", x.peek);
  f("selection", x.selection);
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
  f("published", x.published);
  f("idle", x.idle_ms);
  f("publish_rate", x.publish_rate);
  f("deliver_rate", x.deliver_rate);
  f("ack_rate", x.ack_rate);
  f("receivers", x.receivers);
  f("held_letters", x.held_letters);
}

void each_field(auto& f, queue_answer& x) {
  f("deliveries", x.deliveries);
  f("refused", x.refused);
  f("count", x.count);
  f("retired", x.is_retired);
  f("state", x.state);
  f("report", x.reports);
  f("memory", x.lacks_memory);
  f("messages", x.messages);
  f("end", x.end);
  f("more", x.may_have_more);
  f("erased", x.erased);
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
