// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <set>

#include <boost/json/serialize.hpp>

#include "actors/base/protocol/queues.hpp"
#include "actors/kind/check.hpp"
#include "actors/kind/messaging/channel.hpp"
#include "actors/kind/messaging/retention.hpp"
#include "actors/kind/queues/policy.hpp"
#include "storage/model/try.hpp"
#include "storage/model/words.hpp"

namespace eventd::actors {

namespace {

namespace queue_parts {

constexpr object_schema binding({
  {"exchange", &schemas::text, "The name of the exchange, as in AMQP.", 0,
   true},
  {"routingKey", &schemas::text,
   "The key that a message must have, or a pattern for a topic exchange."},
  {"arguments", &schemas::open_object,
   "For a headers exchange: the headers to match, and x-match."},
});
constexpr schema bindings{value_type::list, {}, &binding};

constexpr object_schema memory({
  {"node", &schemas::text, "The node that has the messages.", 0, true},
  {"run", &schemas::text,
   "Identifies the run of the node. The queue is deleted when that run ends.",
   0, true},
  {"connection", &schemas::text, "The connection of an exclusive queue."},
});

constexpr object_schema spec({
  {"name", &schemas::text,
   "The name in AMQP, if it does not fit metadata.name."},
  {"durable", &schemas::boolean,
   "True by default. Only a client can declare a queue that is not durable."},
  {"autoDelete", &schemas::boolean,
   "Whether the queue is deleted when its last consumer has gone."},
  {"arguments", &schemas::open_object,
   "The arguments of queue.declare, such as x-message-ttl."},
  {"bindings", &bindings, "Which messages of which exchanges the queue gets."},
  {"memory", &memory, "eventd sets this for a transient or exclusive queue."},
});

constexpr object_schema status({
  {"address", &shapes::address, "Where to send events for a durable queue."},
  {"conditions", &shapes::conditions,
   "Whether the Queue is ready, and if not, why."},
  shapes::applied_generation,
  {"eventd", &schemas::open_object,
   "The numbers of messages and consumers, and why the oldest message waits."},
});

constexpr shapes::spec_and_status whole(spec, "The settings of the Queue.",
                                        status);

constexpr auto categories = std::to_array<std::string_view>({"all"});

constexpr auto columns = std::to_array<column>({
  name_column,
  {"Messages", "status.eventd.messages",
   "Messages that are ready for delivery."},
  {"Unacked", "status.eventd.unacknowledged",
   "Messages that are delivered but unacknowledged."},
  {"Consumers", "status.eventd.consumers", "The number of consumers."},
  {"Delivery", "status.eventd.delivery", "OK, or why messages wait."},
  age_column,
  ready_column,
  reason_column,
  {"Policy", "status.eventd.policy", "The policy that applies.", true},
  {"Queue", "spec.name", "The name in AMQP, if it differs.", true},
});

/// Consumed messages stay for a replay: this long, and up to this size.
constexpr int64_t consumed_age_ms = 3'600'000;
constexpr uint64_t consumed_bytes = uint64_t{256} << 20;

constexpr auto in_memory_text = "a transient or exclusive queue has no log; "
                                "publish to one of its exchanges";

result<channel_manifest> read_log(const json::object& document) {
  auto made = EVENTD_TRY(read_channel(document));
  if (made.in_memory)
    return invalid_field("metadata.annotations[eventd.dev/durability]",
                         "must be fsync for a Queue");
  if (find_path(document, "spec.memory.node"))
    made.no_log = in_memory_text;
  if (annotation_of(document, "eventd.dev/retention-age").empty())
    made.settings.retention_age_ms = consumed_age_ms;
  if (annotation_of(document, "eventd.dev/retention-bytes").empty())
    made.settings.retention_bytes = consumed_bytes;
  if (count_retention_limits(document) == 0)
    made.settings.copies = copy_policy::if_room;
  made.settings.keep_from = log_offset{0};
  return made;
}

result<void> admit_queue(const json::object& given,
                         const json::object* current) {
  EVENTD_TRY(read_queue(given));
  EVENTD_TRY(read_log(given));
  const auto& is = object_at(given, "spec.memory");
  if (!is.empty() && is_protected(given))
    return invalid_field(path_to("metadata.annotations", protect_key),
                         "a transient or exclusive queue cannot be protected, "
                         "because it ends with its node");
  const auto& was = current ? object_at(*current, "spec.memory") : is;
  if (was != is)
    return immutable("spec.memory", json::serialize(was), json::serialize(is));
  constexpr auto levels = "spec.arguments.x-max-priority";
  if (current && number_at(*current, levels) != number_at(given, levels))
    return immutable(levels, std::to_string(number_at(*current, levels)),
                     std::to_string(number_at(given, levels)));
  return admit_log(given, current);
}

std::vector<std::string> warn(const json::object& document) {
  std::vector<std::string> made;
  for (const auto& key :
       ignored_arguments(object_at(document, "spec.arguments")))
    made.push_back(path_to("spec.arguments", key) + " has no effect");
  for (const std::string path : {"spec.autoDelete", "spec.arguments.x-expires"})
    if (const auto* value = find_path(document, path);
        value && *value != false && is_protected(document))
      made.push_back(path + " has no effect while the Queue is protected");
  auto all = objects_at(document, "spec.bindings");
  for (size_t i = 0; i < all.size(); ++i)
    if (const auto* key = all[i]->if_contains("routingKey");
        key && key->is_null())
      made.push_back("spec.bindings[" + std::to_string(i)
                     + "].routingKey has no value, so the key is empty. In "
                       "YAML, # begins a comment: write \"#\" in quotes");
  return made;
}

std::vector<reference> refers_to(const json::object& document) {
  auto x = read_queue(document);
  if (!x)
    return {};
  std::set<std::string> names{x->rules.dead_letter_exchange.value_or("")};
  for (const auto& each : x->bindings)
    names.insert(each.exchange);
  std::vector<reference> made;
  for (const auto& name : names)
    if (!name.empty())
      made.push_back({channel_kind.api_version(), "Channel",
                      std::string{string_at(document, "metadata.namespace")},
                      object_name_for(name)});
  return made;
}

resolution address(const json::object& document, const service_map& services) {
  if (find_path(document, "spec.memory.node"))
    return {{}, "AddressUnknown", in_memory_text};
  return log_address(document, services);
}

void refuse_unsupported(strict_reader& from) {
  auto type = from.string("x-queue-type").value_or("classic");
  if (type != "classic" && type != "quorum")
    from.refuse("x-queue-type", "eventd has no queues of the type '" + type
                                  + "'; use classic or quorum");
  for (const auto* key : {"x-max-age", "x-stream-max-segment-size-bytes",
                          "x-message-deduplication"})
    if (from.has(key))
      from.refuse(key, "is not supported by eventd");
  if (type == "quorum" && from.has("x-max-priority"))
    from.refuse("x-max-priority", "is only for classic queues; a quorum queue "
                                  "has two priorities without it");
}

bool has_effect(std::string_view argument) {
  return std::ranges::count(queue_arguments, argument) > 0
         || argument == "x-queue-type";
}

} // namespace queue_parts

} // namespace

std::vector<std::string> ignored_arguments(const json::object& arguments) {
  std::vector<std::string> names;
  for (const auto& x : arguments)
    if (!queue_parts::has_effect(x.key()))
      names.emplace_back(x.key());
  return names;
}

json::object arguments_to_store(const json::object& given) {
  json::object kept;
  auto room = limits::ignored_arguments_bytes_max;
  int64_t omitted = 0;
  for (const auto& [key, value] : given) {
    auto bytes = queue_parts::has_effect(key)
                   ? 0
                   : key.size() + json::serialize(value).size();
    if (bytes > room) {
      ++omitted;
    } else if (!value.is_null()) {
      room -= bytes;
      kept[key] = value;
    }
  }
  if (omitted > 0)
    kept["x-eventd-omitted-arguments"] = omitted;
  return kept;
}

result<queue_rules> read_queue_rules(const json::object& arguments,
                                     const std::string& path) {
  std::optional<failure> problem;
  strict_reader from{arguments, path, problem};
  auto number = [&](std::string_view key, int64_t least, int64_t most) {
    auto x = from.integer(key);
    if (x && (*x < least || *x > most))
      from.refuse(key, *x < least ? "must be at least " + std::to_string(least)
                                  : "must be at most " + std::to_string(most));
    return x >= 0 ? std::optional<uint64_t>{x} : std::nullopt;
  };
  queue_parts::refuse_unsupported(from);
  queue_rules made;
  made.ttl_ms = number("x-message-ttl", 0, limits::ttl_ms_max);
  made.expires_ms = number("x-expires", 1, limits::ttl_ms_max);
  made.length_max = number("x-max-length", 0, INT64_MAX);
  made.bytes_max = number("x-max-length-bytes", 0, INT64_MAX);
  made.delivery_limit = number("x-delivery-limit", -1, INT64_MAX);
  made.consumer_timeout_ms
    = number("x-consumer-timeout", 1, limits::ttl_ms_max);
  made.priority_max
    = static_cast<uint8_t>(number("x-max-priority", 0, UINT8_MAX).value_or(0));
  auto overflow = from.string("x-overflow").value_or("drop-head");
  if (overflow == "reject-publish")
    made.overflow = queue_overflow::reject;
  else if (overflow == "reject-publish-dlx")
    made.overflow = queue_overflow::reject_to_exchange;
  else if (overflow != "drop-head")
    from.refuse("x-overflow",
                "must be drop-head, reject-publish or reject-publish-dlx");
  made.dead_letter_exchange = read_short_string(from, "x-dead-letter-exchange");
  made.dead_letter_key = read_short_string(from, "x-dead-letter-routing-key");
  if (made.dead_letter_key && !made.dead_letter_exchange)
    from.refuse("x-dead-letter-routing-key", "needs x-dead-letter-exchange");
  const auto* single = from.any("x-single-active-consumer");
  if (single && !single->is_bool())
    from.refuse("x-single-active-consumer", "must be true or false");
  made.has_single_consumer = single && *single == true;
  made.shows_delivery_count
    = made.delivery_limit || from.string("x-queue-type") == "quorum";
  if (problem)
    return *problem;
  return made;
}

result<queue_spec> read_queue(const json::object& document) {
  std::optional<failure> problem;
  auto spec = strict_reader{document, "", problem}.object("spec");
  std::string own{string_at(document, "metadata.name")};
  queue_spec made;
  made.name = read_short_string(spec, "name").value_or(own);
  if (auto name = object_name_for(made.name); name != own)
    spec.refuse(invalid_field("metadata.name",
                              "must be " + name + " for this spec.name"));
  made.is_durable
    = !spec.has("durable") || is_true_at(document, "spec.durable");
  made.auto_deletes = is_true_at(document, "spec.autoDelete");
  made.is_protected = is_protected(document);
  auto memory = spec.object("memory");
  made.node = parse_number(memory.string("node").value_or("")).value_or(0);
  made.run = memory.string("run").value_or("");
  made.connection = memory.string("connection").value_or("");
  made.is_tap = !made.connection.empty()
                && annotation_of(document, tap_annotation) == "true";
  if (memory.present() && made.node == 0)
    memory.refuse("node", "must be the number of a node");
  if (!made.is_durable && made.node == 0)
    spec.refuse("durable", "must be true in a manifest, because a transient "
                           "queue ends with its node");
  if (problem)
    return *problem;
  made.arguments = object_at(document, "spec.arguments");
  auto rules = EVENTD_TRY(read_queue_rules(made.arguments, "spec.arguments"));
  made.declared = std::move(rules);
  made.declared.has_quorum_order = is_true_at(document, "status.eventd.quorum");
  made.rules = rules_with(made, {});
  made.policy_ttls = read_policy_ttls(document);
  auto all = EVENTD_TRY(
    read_bindings(array_at(document, "spec.bindings"), "spec.bindings"));
  made.bindings = std::move(all);
  return made;
}

const resource_kind queue_kind{
  .group = "eventd.dev",
  .version = "v1",
  .name = "Queue",
  .plural = "queues",
  .about = "Keeps messages until a consumer acknowledges them over AMQP.",
  .categories = queue_parts::categories,
  .names = name_form::label,
  .since = feature::queues,
  .fields = &queue_parts::whole,
  .columns = queue_parts::columns,
  .role = kind_role::log,
  .has_own_names = true,
  .admit = queue_parts::admit_queue,
  .warn = queue_parts::warn,
  .read_log = queue_parts::read_log,
  .refers_to = queue_parts::refers_to,
  .address = queue_parts::address,
};

} // namespace eventd::actors
