// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/commands.hpp"

#include <iostream>
#include <memory>

#include "tools/client/partitions.hpp"
#include "tools/client/problem.hpp"
#include "tools/eventctl/fetch.hpp"
#include "tools/eventctl/table.hpp"
#include "tools/eventctl/yaml_text.hpp"

namespace eventd::eventctl {

namespace {

namespace json = boost::json;
using tools::exit_code;

struct trace_options {
  std::string channel;
  std::string id;
  std::string source;
  std::optional<int64_t> offset;
  std::optional<int64_t> partition;
};

/// Returns a member between two texts, or nothing if it is missing.
std::string phrase(const std::string& before, const json::value& x,
                   const char* member, const char* after = "") {
  auto text = tools::printable(text_at(x, {member}));
  return text.empty() ? "" : before + text + after;
}

std::string state_text(const json::value& follower, bool colors) {
  auto state = phrase("", follower, "state");
  auto color = state == "delivered" || state == "done"         ? "\033[32m"
               : state == "failed" || state == "dead-lettered" ? "\033[31m"
               : state == "retrying"                           ? "\033[33m"
                                                               : nullptr;
  return colors && color != nullptr ? color + state + "\033[0m" : state;
}

/// An entry of the tree.
struct branch {
  std::string title;
  std::vector<std::string> notes = {}; ///< Empty ones are left out.
  std::vector<branch> children = {};
};

std::string identity_of(const json::value& event) {
  return phrase("id ", event, "id") + phrase(", type ", event, "type")
         + phrase(", source ", event, "source")
         + phrase(", subject ", event, "subject");
}

/// @param before the identity of the event that led here. It is not repeated.
branch event_branch(const json::value& node, const std::string& before,
                    bool colors);

branch follower_branch(const json::value& x, const std::string& identity,
                       bool colors) {
  auto is_filtered = text_at(x, {"state"}) == "filtered";
  auto attempts = text_at(x, {"attempts"});
  auto tried = attempts.empty() || attempts == "0" ? ""
               : attempts == "1" ? "1 attempt" + phrase(", at ", x, "at")
                                 : phrase("", x, "attempts", " attempts")
                                     + phrase(", the last at ", x, "at");
  branch out{phrase("", x, "kind", " ") + phrase("", x, "name")
               + phrase(" (", x, "amqpName", ")") + ": " + state_text(x, colors)
               + phrase(", offset ", x, "offset"),
             {phrase("", x, "detail"),
              is_filtered ? "" : phrase("subscriber: ", x, "subscriber"), tried,
              phrase("error: ", x, "error"), phrase("answer: ", x, "answer")}};
  for (const auto& name : array_at(x, {"transforms"}))
    out.notes.push_back("through EventTransform "
                        + tools::printable(text_at(name, {})));
  for (const auto& step : array_at(x, {"next"})) {
    out.children.push_back(event_branch(step, identity, colors));
    auto via = phrase("", step, "via");
    out.children.back().title.insert(0, via == "dead-letter" ? "dead letter in "
                                        : via == "reply"     ? "reply in "
                                        : via == "transform"
                                          ? "transformed, in "
                                          : "stored in ");
  }
  return out;
}

branch event_branch(const json::value& node, const std::string& before,
                    bool colors) {
  const auto* event = find_at(node, {"event"});
  if (event == nullptr)
    return {phrase("", node, "target") + ": unknown",
            {phrase("", node, "unknown")}};
  const auto& x = *event;
  auto identity = identity_of(x);
  auto is_broker = text_at(x, {"resource"}) == "brokers";
  auto is_queue = text_at(x, {"resource"}) == "queues";
  branch out{(is_broker  ? "Broker "
              : is_queue ? "Queue "
                         : "Channel ")
               + phrase("", x, "namespace", "/") + phrase("", x, "channel")
               + phrase(", partition ", x, "partition")
               + phrase(", offset ", x, "offset"),
             {identity == before ? "" : identity,
              phrase("stored at ", x, "storedAt"),
              phrase("scheduled for ", x, "deliverAt")}};
  // In a step, the tree already shows the cause.
  if (auto cause = find_at(x, {"cause"}); cause && !find_at(node, {"via"}))
    out.notes.push_back(phrase("caused by offset ", *cause, "offset")
                        + phrase(" of ", *cause, "namespace", "/")
                        + phrase("", *cause, "subscription"));
  for (const auto& follower : array_at(node, {"subscriptions"}))
    out.children.push_back(follower_branch(follower, identity, colors));
  out.notes.push_back(
    phrase("queues that you may not read: ", node, "hiddenQueues"));
  if (out.children.empty())
    out.notes.emplace_back(is_broker ? "no Triggers" : "no Subscriptions");
  return out;
}

void print_branch(const branch& x, const std::string& indent) {
  std::cout << x.title << '\n';
  for (const auto& note : x.notes)
    if (!note.empty())
      std::cout << indent << (x.children.empty() ? "  " : "│ ") << note << '\n';
  for (const auto& child : x.children) {
    auto is_last = &child == &x.children.back();
    std::cout << indent << (is_last ? "└─ " : "├─ ");
    print_branch(child, indent + (is_last ? "   " : "│  "));
  }
}

exit_code run_trace(const globals& shared, const trace_options& x) {
  if (shared.output == "name")
    return tools::report({ec::invalid_config, "-o name works only with get"});
  auto server = client_of(shared);
  if (!server)
    return tools::report(server.error());
  auto channel
    = tools::find_channel(*server, x.channel, shared.scope.lenient());
  if (!channel)
    return tools::report(channel.error());
  auto path = channel->events_path();
  path.replace(path.rfind('/'), path.npos, "/trace");
  auto number = [](auto n) { return n ? std::to_string(*n) : ""; };
  auto found = fetch(
    *server, path
               + tools::query_of(
                 {{"id", x.id},
                  {"source", x.source},
                  {"offset", number(x.offset)},
                  {"partition", tools::partition_or_none(x.partition)}}));
  if (!found) {
    auto why = found.error();
    if (why.partitions > 1)
      why.detail += ", with --partition";
    return tools::report(why);
  }
  if (shared.output == "json")
    std::cout << to_pretty_json(*found);
  else if (shared.output == "yaml")
    std::cout << to_yaml(*found);
  else
    print_branch(event_branch(*found, "", colors_of(shared)), "");
  return exit_code::ok;
}

} // namespace

void add_trace(tools::command app, const globals& shared) {
  auto x = std::make_shared<trace_options>();
  auto command = app.add_subcommand(
    "trace", "Show where one event went, and why it was not delivered");
  command.footer("Examples:\n  eventctl trace shop/orders --id 4711\n"
                 "  eventctl trace shop/brokers/default --offset 12 -o json");
  command.add_option("CHANNEL", &x->channel, tools::log_name_help).required();
  command
    .add_option("--id", &x->id,
                "Id of the event; if several have it, the newest is traced")
    .not_empty();
  command.add_option("--source", &x->source, "Source of the event")
    .not_empty()
    .needs("--id");
  command.add_option("--offset", &x->offset, "Offset of the event")
    .between(0, INT64_MAX)
    .excludes("--id");
  tools::add_partition_flag(command, x->partition,
                            "Partition of the event; --offset needs it if "
                            "there are several");
  command.when_parsed([x] {
    if (x->id.empty() && !x->offset)
      tools::refuse_usage("name the event with --id or --offset");
  });
  command.runs([&shared, x] { return run_trace(shared, *x); });
}

} // namespace eventd::eventctl
