// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/commands.hpp"

#include <iostream>
#include <memory>

#include <boost/json/serialize.hpp>

#include "actors/base/protocol/partition.hpp"
#include "tools/client/problem.hpp"
#include "tools/eventctl/fetch.hpp"
#include "tools/eventctl/table.hpp"
#include "tools/eventctl/yaml_text.hpp"

namespace eventd::eventctl {

namespace {

struct move_options {
  std::string channel;
  std::string to;
  std::optional<int64_t> partitions;
  std::optional<int64_t> replicas;
  bool is_dry_run = false;
};

void print_move(const tools::channel_name& channel,
                const boost::json::value& answer) {
  auto was_moved = text_at(answer, {"wasMoved"}) == "true";
  auto is_dry_run = text_at(answer, {"dryRun"}) == "true";
  auto is_kafka = text_at(answer, {"engine"}) == "kafka";
  std::cout << channel.text()
            << (was_moved    ? " has already moved"
                : is_dry_run ? " would move"
                             : " has moved")
            << (is_kafka ? " to the Kafka topic " : " to the NATS stream ")
            << tools::printable(text_at(answer, {"topic"}));
  if (is_kafka)
    std::cout << "; partitions: " << text_at(answer, {"partitions"});
  if (auto replicas = text_at(answer, {"replicas"}); !replicas.empty())
    std::cout << "; replicas: " << replicas;
  std::cout << '\n';
  if (!was_moved)
    std::cout << (is_dry_run ? "A move cannot be undone. After it:\n"
                             : "From now on:\n");
  for (const auto& loss : array_at(answer, {"losses"}))
    std::cout << "  - " << tools::printable(text_of(loss)) << '\n';
}

tools::exit_code run_move(const globals& shared, const move_options& options) {
  if (shared.output == "name")
    return tools::report({ec::invalid_config, "-o name works only with get"});
  auto server = client_of(shared);
  auto channel = server
                   ? tools::find_channel(*server, options.channel, shared.scope)
                   : server.error();
  if (!channel)
    return tools::report(channel.error());
  boost::json::object order{{"to", options.to}, {"dryRun", options.is_dry_run}};
  if (options.partitions)
    order["partitions"] = *options.partitions;
  if (options.replicas)
    order["replicas"] = *options.replicas;
  auto path = channel->events_path();
  auto response
    = server->call({.method = "POST",
                    .target = path.replace(path.rfind('/'), path.npos, "/move"),
                    .headers = {{"Content-Type", "application/json"}},
                    .body = boost::json::serialize(order),
                    .is_repeatable = true});
  auto answer = response ? parse_answer(response->body) : response.error();
  if (!answer) {
    auto why = answer.error();
    if (!options.is_dry_run
        && (why == ec::outcome_unknown || is_retryable(why)))
      why.detail += "; it has either moved or not, and the same command is "
                    "safe to repeat";
    return tools::report(why);
  }
  // The list of losses is for people, so it is text even in a pipe.
  if (shared.output == "json")
    std::cout << to_pretty_json(*answer);
  else if (shared.output == "yaml")
    std::cout << to_yaml(*answer);
  else
    print_move(*channel, *answer);
  return tools::exit_code::ok;
}

} // namespace

void add_move(tools::command app, const globals& shared) {
  auto options = std::make_shared<move_options>();
  auto command = app.add_subcommand(
    "move", "Move a Channel or Broker into Kafka or NATS while it is in use");
  command.footer(
    "Its name, URL and Subscriptions stay. New events go to the engine, and "
    "the\n"
    "old ones stay readable until their retention ends. There is no way back.\n"
    "Examples:\n"
    "  eventctl move orders --to kafka --partitions 12 --dry-run\n"
    "  eventctl move shop/brokers/default --to nats");
  command
    .add_option("CHANNEL", &options->channel,
                "A Channel or Broker, as [NAMESPACE/][brokers/]NAME")
    .required();
  command.add_option("--to", &options->to, "The engine: kafka or nats")
    .required();
  command
    .add_option("--partitions", &options->partitions,
                "Partitions of the Kafka topic; default: as in the manifest or "
                "ConfigMap, or else 1")
    .between(1, actors::partitions_max);
  command
    .add_option(
      "--replicas", &options->replicas,
      "Copies in the engine; default: 3, or fewer if it has fewer servers")
    .between(1, INT16_MAX);
  command.add_flag("--dry-run", options->is_dry_run,
                   "Only check the move, and say what the channel would lose");
  command.runs([&shared, options] { return run_move(shared, *options); });
}

} // namespace eventd::eventctl
