// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <array>
#include <utility>

#include "actors/kind/engines/access.hpp"
#include "actors/source/inbox/inbox_reader.hpp"
#include "actors/source/kinds.hpp"
#include "storage/model/try.hpp"

namespace eventd::actors {

namespace {

namespace rabbitmq_source_parts {

/// How many messages a source takes at once if its sink is a log.
constexpr uint16_t log_prefetch = 256;

constexpr object_schema config({
  {"queueName", &schemas::text, "The queue to read.", 0, true},
  {"queueType", &shapes::queue_type,
   "The type of the queue, if eventd creates it: classic or quorum. By "
   "default, the server chooses."},
  {"exchangeName", &schemas::text,
   "The exchange that eventd creates, and binds the queue to. It is required "
   "unless predeclared is true."},
  {"vhost", &schemas::text,
   "The virtual host. The default is the one in the Secret's uri, or else /."},
  {"predeclared", &schemas::boolean,
   "If true, the queue must exist, and eventd creates nothing."},
  {"parallelism", &schemas::integer,
   "How many events a URL gets at once. With 1, the default, it gets them in "
   "their order. A number above 16 has the same effect as 16."},
});

constexpr object_schema spec({
  {"rabbitmqClusterReference", &shapes::rabbitmq_reference,
   "Where RabbitMQ is, and how to log in. It must pass --allow-target.", 0,
   true},
  {"rabbitmqResourcesConfig", &config, "Which queue to read.", 0, true},
  shapes::inbox_delivery,
  shapes::sink,
  shapes::overrides,
  shapes::unused_account,
});
constexpr shapes::spec_and_status
  whole(spec, "Which messages come in, and where they go.",
        shapes::inbox_status);
constexpr auto short_names = std::to_array<std::string_view>({"rmqsource"});

} // namespace rabbitmq_source_parts

std::string read_amqp_name(strict_reader& config, std::string_view key) {
  auto name = config.string(key).value_or("");
  if (name.size() > 255)
    config.refuse(key, "can have at most 255 bytes");
  return name;
}

/// Reads everything except the Secrets.
result<inbox_order> read_rabbitmq_source(const json::object& document) {
  std::optional<failure> problem;
  inbox_order order;
  auto& inbox = order.inbox;
  auto spec = strict_reader{document, /*path=*/"", problem}.object("spec");
  auto cluster = spec.object("rabbitmqClusterReference");
  if (!cluster.has("name") && !cluster.object("connectionSecret").has("name"))
    cluster.refuse("must have a name or a connectionSecret");
  auto config = spec.object("rabbitmqResourcesConfig");
  inbox.access.space = read_amqp_name(config, "vhost");
  auto queue = read_amqp_name(config, "queueName");
  if (queue.empty())
    config.refuse("queueName", "is required: say which queue to read");
  inbox.names = {queue};
  inbox.queue_type = config.string("queueType").value_or("");
  inbox.may_create
    = !is_true_at(document, "spec.rabbitmqResourcesConfig.predeclared");
  inbox.group = read_amqp_name(config, "exchangeName");
  if (inbox.may_create && inbox.group.empty())
    config.refuse("exchangeName", "is required unless predeclared is true");
  inbox.source = path_of_source(document, "rabbitmqsources") + '#' + queue;
  auto parallelism = config.integer("parallelism").value_or(1);
  if (parallelism < 1 || parallelism > 1'000)
    config.refuse("parallelism", "must be 1 to 1000");
  if (parallelism > 16)
    order.warnings.emplace_back(
      "spec.rabbitmqResourcesConfig.parallelism has no "
      "effect above 16");
  inbox.prefetch = static_cast<uint16_t>(std::min<int64_t>(parallelism, 16));
  order.delivery = read_delivery(spec.object("delivery"),
                                 string_at(document, "metadata.namespace"));
  order.attributes.emplace_back("dev.knative.rabbitmq.event", inbox.source);
  if (problem)
    return *problem;
  return order;
}

result<std::shared_ptr<const source_plan>>
plan_rabbitmq_source(const json::object& document, const source_context& in) {
  auto order = EVENTD_TRY(read_rabbitmq_source(document));
  auto access = EVENTD_TRY(
    read_rabbitmq_access(object_at(document, "spec.rabbitmqClusterReference"),
                         order.inbox.access.space,
                         string_at(document, "metadata.namespace"), in.find));
  order.inbox.access = std::move(access);
  // RabbitMQ limits how long a consumer holds a message, and how often it gives
  // one back. So the source holds only what its sink is working on.
  order.are_independent = !in.sink_is_log;
  if (in.sink_is_log)
    order.inbox.prefetch = rabbitmq_source_parts::log_prefetch;
  order.inbox.moves_messages
    = in.sink_is_queue
      && object_at(document, "spec.ceOverrides.extensions").empty();
  // With authentication on, nobody may forge a user_id with their own server.
  order.inbox.trusts_user_id = in.tokens == nullptr;
  return plan_inbox(std::move(order));
}

std::vector<std::string> warn_of_rabbitmq_source(const json::object& document) {
  auto order = read_rabbitmq_source(document);
  if (!order)
    return {};
  auto warnings = std::move(order->warnings);
  auto ignore = [&](const std::string& path, const char* why) {
    if (!string_at(document, path).empty())
      warnings.push_back(path + " has no effect: " + why);
  };
  for (const auto* key : {"exchangeName", "queueType"})
    if (!order->inbox.may_create)
      ignore(path_to("spec.rabbitmqResourcesConfig", key),
             "with predeclared, eventd creates and binds nothing");
  const std::string cluster = "spec.rabbitmqClusterReference";
  if (!string_at(document, cluster + ".connectionSecret.name").empty())
    ignore(cluster + ".name", "connectionSecret takes precedence");
  return warnings;
}

} // namespace

const resource_kind rabbitmq_source_kind = as_source({
  .group = "sources.knative.dev",
  .version = "v1alpha1",
  .name = "RabbitmqSource",
  .plural = "rabbitmqsources",
  .about = "Sends an event for each message of a RabbitMQ queue.",
  .short_names = rabbitmq_source_parts::short_names,
  .since = feature::engines,
  .fields = &rabbitmq_source_parts::whole,
  .admit = admit_after<read_rabbitmq_source>,
  .warn = warn_of_rabbitmq_source,
  .read_source = plan_rabbitmq_source,
});

} // namespace eventd::actors
