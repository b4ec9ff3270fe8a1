// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

/// Describes what eventd uses in another messaging system, which we call an
/// engine. All of it is plain values, made from objects.
namespace eventd::actors {

enum class engine_kind : uint8_t { none, kafka, jetstream, pubsub, rabbitmq };

/// Returns the name for sentences: "Kafka".
constexpr std::string_view title_of(engine_kind x) {
  constexpr std::string_view titles[]{"eventd", "Kafka", "NATS", "Pub/Sub",
                                      "RabbitMQ"};
  return titles[static_cast<size_t>(x)];
}

/// Where an engine is, and how to log in. Equal values share their connections.
struct engine_access {
  engine_kind kind = engine_kind::none;
  /// Kafka: "host:port,…". NATS: its URLs, with commas. RabbitMQ: "host:port".
  /// Pub/Sub: the URL of its API.
  std::string servers;
  std::string space; ///< RabbitMQ's virtual host, or the project in Pub/Sub.
  /// A user has named the servers, so each address must pass `--allow-target`.
  bool is_guarded = false;

  bool has_tls = false;
  std::string ca;          ///< In PEM form. If empty, the system's count.
  std::string certificate; ///< The client's, in PEM form; may be empty.
  std::string key;
  bool also_system = false; ///< The system's authorities count besides `ca`.

  /// Kafka's SASL: "PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", or empty.
  std::string mechanism;
  std::string user;
  std::string password;
  /// The text of a credentials file of NATS, or of a key file of Google Cloud.
  std::string key_file;

  auto operator<=>(const engine_access&) const = default;
};

/// Where a channel or a sink keeps its events: a topic of Kafka or Pub/Sub, a
/// stream of JetStream, or an exchange of RabbitMQ. We call them all topics.
struct topic_plan {
  engine_access access;
  /// If not empty, `access` is incomplete, and this sentence says why.
  std::string problem;

  std::string name;
  /// NATS: the subject to publish to. RabbitMQ: the routing key. Pub/Sub: the
  /// subscription that brings the events back.
  std::string subject;
  /// A uid. The driver leaves a mark of it on a topic that it creates.
  std::string owner;

  bool may_create = false;
  uint32_t partitions = 1;     ///< Of a new topic.
  uint32_t partitions_min = 1; ///< An existing topic grows to this number.
  uint32_t replicas = 1;
  // For these four, 0 means no limit, or off.
  int64_t retention_age_ms = 0;
  uint64_t retention_bytes = 0; ///< Of each partition.
  uint64_t retention_events = 0;
  int64_t dedup_window_ms = 0;
  /// More settings, which win over those above. Kafka: those of a topic. NATS:
  /// members of a stream's configuration, with their values in JSON.
  std::map<std::string, std::string> options;

  bool is_sink = false;       ///< eventd does not read it.
  bool is_structured = false; ///< Events are written as JSON.
  /// The `source` of the event for a message that is no CloudEvent.
  std::string source;

  friend bool operator==(const topic_plan&, const topic_plan&) = default;
};

/// Where a source takes messages from.
struct inbox_plan {
  engine_access access;
  /// Kafka's topics, RabbitMQ's queue, or Pub/Sub's subscription.
  std::vector<std::string> names;
  /// Kafka's consumer group, or the exchange to bind RabbitMQ's queue to.
  std::string group;
  bool from_earliest = false; ///< Where a new consumer group begins.
  bool may_create = false; ///< RabbitMQ: declares the exchange and the queue.
  /// The `source` of the event for a message that is no CloudEvent. Kafka adds
  /// "#" and the topic.
  std::string source;
  /// RabbitMQ: the most messages that may wait for their receipts.
  uint16_t prefetch = 1;
  /// What earlier inboxes of this source have seen or made on these servers.
  std::set<std::string> known = {};
  /// RabbitMQ: the type of a new queue. If empty, the server chooses.
  std::string queue_type = {};
  /// RabbitMQ: the sink is a Queue, whose consumers get each message unchanged.
  bool moves_messages = false;
  /// Otherwise a moved message has its user_id in a header.
  bool trusts_user_id = false;
};

} // namespace eventd::actors
