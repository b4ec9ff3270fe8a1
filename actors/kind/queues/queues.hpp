// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/base/object/stored_object.hpp"
#include "actors/kind/kind.hpp"
#include "actors/kind/manifests.hpp"

namespace eventd::limits {

/// The bindings in the object of one queue or exchange. A manifest with more is
/// refused. Clients can bind more: see `binding_rows`.
inline constexpr size_t bindings_max = 4'096;

/// The taps of a namespace. Quotas do not count them. More are refused.
inline constexpr size_t taps_max = 4'096;

/// The default of x-delivery-limit for a quorum queue, as in RabbitMQ 4.
inline constexpr uint64_t quorum_returns_max = 20;

/// The arguments without effect that a declare stores, as JSON. Further ones
/// are only counted.
inline constexpr size_t ignored_arguments_bytes_max = 4'096;

/// Ten years, as in RabbitMQ.
inline constexpr uint64_t ttl_ms_max = 315'360'000'000;

} // namespace eventd::limits

/// The kind Queue, and the annotations that make a Channel an exchange. The
/// names and keys in these structs are AMQP's: up to 255 bytes of anything.
/// Pure.
namespace eventd::actors {

extern const resource_kind queue_kind;

/// Returns the name of the object for a queue or exchange. That is the name
/// itself if it fits, and otherwise a readable part of it with a hash.
std::string object_name_for(std::string_view amqp_name);

/// Makes bytes fit for JSON. Those that are not UTF-8 become "base64:…".
std::string to_stored(std::string_view bytes);
std::string from_stored(std::string_view text);

/// Leads the messages of an exchange to the object that has the binding.
struct queue_binding {
  std::string exchange;
  std::string key = {};
  json::object arguments = {};

  bool operator==(const queue_binding&) const = default;
};

json::object binding_to_json(const queue_binding& x);
json::array bindings_to_json(const std::vector<queue_binding>& all);

/// Get and set the list of bindings in the document of a Queue or a Channel.
json::array binding_list_in(const json::object& document, bool is_queue);
void set_binding_list(json::object& document, bool is_queue, json::array list);

/// @errors `ec::invalid_resource` with a field below `path`
result<std::vector<queue_binding>> read_bindings(const json::array& list,
                                                 const std::string& path);

/// Reads a name or key. @errors through `from`
std::optional<std::string> read_short_string(strict_reader& from,
                                             std::string_view key);

enum class queue_overflow : uint8_t { drop_head, reject, reject_to_exchange };

/// The TTL of the messages that were stored from this time on.
struct ttl_period {
  uint64_t since_ms = 0;
  uint64_t ttl_ms = UINT64_MAX;
};

/// The settings of a queue, from its arguments and policies.
struct queue_rules {
  std::optional<uint64_t> ttl_ms = {};
  std::optional<uint64_t> expires_ms = {};
  std::optional<uint64_t> length_max = {};
  std::optional<uint64_t> bytes_max = {};
  std::optional<uint64_t> delivery_limit = {};
  std::optional<uint64_t> consumer_timeout_ms = {};
  queue_overflow overflow = queue_overflow::drop_head;
  std::optional<std::string> dead_letter_exchange = {};
  std::optional<std::string> dead_letter_key = {};
  bool has_single_consumer = false;
  bool shows_delivery_count = false; ///< In the header x-delivery-count.
  uint8_t priority_max = 0;          ///< It never changes for one queue.
  /// A quorum queue from version 0.11.0 on: it has two priorities, and its best
  /// consumer becomes the single active one. This never changes either.
  bool has_quorum_order = false;
  /// A message pauses once it has more than `limits::quorum_returns_max`
  /// returns.
  bool slows_returns = false;
  /// Empty unless a policy has ever set a TTL. The oldest comes first.
  std::vector<ttl_period> ttl_periods = {};
  /// The strategy at-least-once is in effect: see `held_letters`.
  bool holds_dead_letters = false;

  /// Returns the TTL of a message that was stored then, or UINT64_MAX.
  uint64_t ttl_at(uint64_t stored_ms) const {
    for (auto i = ttl_periods.rbegin(); i != ttl_periods.rend(); ++i)
      if (i->since_ms <= stored_ms)
        return i->ttl_ms;
    return ttl_ms.value_or(UINT64_MAX);
  }
};

/// Versions before 0.13.0 have stored any value for it, so none is refused.
inline constexpr std::string_view strategy_argument = "x-dead-letter-strategy";

/// The arguments that have an effect. A queue that is declared again must have
/// the same values for most of them.
inline constexpr auto queue_arguments = std::to_array<std::string_view>(
  {"x-message-ttl", "x-expires", "x-max-length", "x-max-length-bytes",
   "x-overflow", "x-dead-letter-exchange", "x-dead-letter-routing-key",
   "x-delivery-limit", "x-single-active-consumer", "x-consumer-timeout",
   "x-max-priority", strategy_argument});

/// Returns the names of the arguments of a queue that have no effect.
std::vector<std::string> ignored_arguments(const json::object& arguments);

/// Returns what an object keeps of the arguments of a declare.
json::object arguments_to_store(const json::object& given);

/// @errors `ec::invalid_resource` with a field below `path`
result<queue_rules> read_queue_rules(const json::object& arguments,
                                     const std::string& path);

/// What queues and exchanges have in common.
struct amqp_spec {
  std::string name;
  bool is_durable = true;
  bool auto_deletes = false;
  /// Only those in the object. The `topology` has all.
  std::vector<queue_binding> bindings = {};
  bool is_protected = false;

  bool goes_when_deserted() const { return auto_deletes && !is_protected; }
};

/// Marks the exclusive queue of a client that may only read. Such a tap gets
/// copies, but publishers and other queues fare as if it did not exist. Nodes
/// before protocol 9 ignore the mark.
inline constexpr std::string_view tap_annotation = "queue.eventd.dev/tap";

/// On a Namespace: the type of its new durable queues that name none.
inline constexpr std::string_view default_type_annotation
  = "queue.eventd.dev/default-type";

struct queue_spec : amqp_spec {
  json::object arguments;
  queue_rules declared;                ///< By its arguments alone.
  queue_rules rules;                   ///< With its policies: see `rules_with`.
  std::vector<ttl_period> policy_ttls; ///< As its status has them.
  uint64_t node = 0;      ///< It has the messages in memory. 0: a log has them.
  std::string run;        ///< The queue ends with this run of that node.
  std::string connection; ///< Set if the queue is exclusive.
  bool is_tap = false;    ///< See `tap_annotation`.

  bool is_quorum() const {
    return declared.has_quorum_order
           || string_at(arguments, "x-queue-type") == "quorum";
  }
};

/// @errors `ec::invalid_resource`
result<queue_spec> read_queue(const json::object& document);

enum class exchange_type : uint8_t { direct, fanout, topic, headers };

inline constexpr auto exchange_types
  = std::to_array<std::string_view>({"direct", "fanout", "topic", "headers"});

/// The type of RabbitMQ's plugin for delayed messages.
inline constexpr std::string_view delayed_exchange_type = "x-delayed-message";

struct exchange_spec : amqp_spec {
  exchange_type type = exchange_type::direct; ///< How it routes.
  bool is_delayed = false; ///< It holds a message back for its x-delay.
  bool is_internal = false;
  bool owns_channel = false; ///< Deleting the exchange deletes the Channel.
  bool keeps_no_copies = false;
  std::optional<std::string> alternate; ///< As declared.
  json::object ignored_arguments = {};
};

/// Users of RabbitMQ expect consumed messages to free their room, so the
/// Channel of a declared exchange keeps only so much.
inline constexpr uint64_t durable_exchange_bytes = uint64_t{1} << 30;
inline constexpr uint64_t transient_exchange_bytes = uint64_t{16} << 20;

/// It has a prefix of its own, because older versions lose an exchange that has
/// an unknown annotation with the usual one.
inline constexpr const char* copies_key = "exchange.eventd.dev/copies";

/// Returns how many annotations for retention the object has.
size_t count_retention_limits(const json::object& document);

/// Completes the settings of a Channel that is an exchange.
void add_exchange_retention(const json::object& document,
                            channel_manifest& log);

/// Returns the key of an annotation: "amqp.eventd.dev/type" for "type".
std::string exchange_key(std::string_view name);

/// Whether this annotation describes an exchange.
bool is_exchange_key(std::string_view key);

/// A quick check that needs no parser.
bool may_be_exchange(const stored_object& x);

/// Returns none if the object is not an exchange.
/// @errors `ec::invalid_resource`
result<std::optional<exchange_spec>>
read_exchange(const json::object& document);

/// Returns the annotations for an exchange, as a merge patch: those that it
/// does not need are null. Without an exchange, all are.
json::object exchange_annotations(const exchange_spec* x);

/// Returns the exchange if every namespace has it, like "amq.topic".
std::optional<exchange_spec> built_in_exchange(std::string_view name);

} // namespace eventd::actors
