// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The commands for queues and AMQP connections.

#include "tools/eventctl/commands.hpp"

#include <unistd.h>

#include <iostream>
#include <map>
#include <memory>

#include "storage/model/try.hpp"
#include "tools/client/problem.hpp"
#include "tools/eventctl/fetch.hpp"
#include "tools/eventctl/queue_tables.hpp"
#include "tools/eventctl/yaml_text.hpp"

namespace eventd::eventctl {

namespace {
namespace queues {

namespace json = boost::json;
using tools::exit_code;

struct options {
  std::string name; ///< Of the queue or connection.
  std::string to;
  std::string reason;
  std::optional<int64_t> offset;
  int64_t limit = 100;
  bool all = false;
  bool body = false;
};

/// What a command works with.
struct context {
  const globals& shared;
  const options& given;
  tools::http_client& server;
  tools::object_ref queue = {};

  /// Prints the value if -o asks for that, and otherwise the text.
  void print(const json::value& value, const std::string& text) const {
    if (shared.output == "json")
      std::cout << to_pretty_json(value);
    else
      std::cout << (shared.output == "yaml" ? to_yaml(value) : text);
  }
};

using work = result<exit_code> (*)(const context&);

exit_code run(const globals& shared, const options& given, work what) {
  auto server = client_of(shared);
  auto code = server ? what({shared, given, *server}) : server.error();
  return code ? *code : tools::report(code.error());
}

/// Does the work with the queue that the name means.
template <work What>
result<exit_code> on_queue(const context& in) {
  auto candidates = EVENTD_TRY(
    tools::parse_name(in.given.name, in.shared.scope, {.implied = {"queues"}}));
  result<exit_code> code;
  auto found = tools::first_found(candidates, [&](const auto& queue) {
    code = What({in.shared, in.given, in.server, queue});
    // If only a message or the target is missing, the queue was the right one.
    return code || !code.error().field.empty() ? result<void>{} : code.error();
  });
  return found ? code : found.error();
}

std::string counted(uint64_t count) {
  return std::to_string(count) + (count == 1 ? " message" : " messages");
}

// -- clients ------------------------------------------------------------------

std::string connections_path(const context& in) {
  if (in.given.all)
    return "/v1/connections";
  return "/v1/namespaces/" + tools::percent_encoded(in.shared.scope.ns())
         + "/connections";
}

exit_code warn_of_nodes(const json::value& list) {
  const auto& missing = array_at(list, {"missingNodes"});
  for (const auto& x : missing)
    std::cerr << tools::printable("warning: the connections of node "
                                  + text_at(x, {"node"})
                                  + " are missing: " + text_at(x, {"error"}))
              << '\n';
  return missing.empty() ? exit_code::ok : exit_code::partial;
}

result<exit_code> connections(const context& in) {
  auto list = EVENTD_TRY(
    fetch_pages(in.server, connections_path(in), "after", INT64_MAX));
  in.print(list,
           connection_table(list, in.given.all ? "" : in.shared.scope.ns()));
  return warn_of_nodes(list);
}

result<exit_code> show_connection(const context& in) {
  auto list = EVENTD_TRY(
    fetch(in.server, connections_path(in)
                       + tools::query_of({{"connection", in.given.name}})));
  const auto& items = array_at(list, {"items"});
  if (items.empty())
    return failure{
      warn_of_nodes(list) == exit_code::ok ? ec::not_found : ec::unreachable,
      "found no such connection in namespace " + in.shared.scope.ns()};
  in.print(items.front(), to_readable_yaml(items.front()));
  return exit_code::ok;
}

result<exit_code> disconnect(const context& in) {
  auto path = connections_path(in) + '/' + tools::percent_encoded(in.given.name)
              + tools::query_of({{"reason", in.given.reason}});
  EVENTD_TRY(in.server.call({.method = "DELETE", .target = path}));
  in.print(json::object{{"closed", true}}, "closed " + in.given.name + '\n');
  return exit_code::ok;
}

result<exit_code> consumers(const context& in) {
  auto list = EVENTD_TRY(fetch(in.server, in.queue.path() + "/consumers"));
  in.print(list, consumer_table(list, ""));
  return exit_code::ok;
}

// -- messages -----------------------------------------------------------------

result<exit_code> messages(const context& in) {
  auto list = EVENTD_TRY(fetch_pages(in.server, in.queue.path() + "/messages",
                                     "skip", in.given.limit));
  in.print(list, message_table(list));
  return exit_code::ok;
}

result<exit_code> show_message(const context& in) {
  auto path = in.queue.path() + "/messages/"
              + std::to_string(in.given.offset.value_or(0));
  auto answer = EVENTD_TRY(
    in.server.call({.target = in.given.body ? path + "/body" : path}));
  if (in.given.body) {
    std::cout << (isatty(STDOUT_FILENO) != 0
                    ? tools::printable(answer.body) + '\n'
                    : answer.body);
    return exit_code::ok;
  }
  auto message = EVENTD_TRY(parse_answer(answer.body));
  in.print(message, to_readable_yaml(message));
  if (text_at(message, {"truncated"}) == "true")
    std::cerr << "note: the body is truncated; --body prints all of it\n";
  return exit_code::ok;
}

/// Each request tries those that have stayed again, so the last one has all.
exit_code report_move(const context& in, const json::value& last,
                      const std::map<std::string, uint64_t>& moved) {
  std::string text;
  json::object by_queue;
  for (const auto& [queue, count] : moved) {
    text += "moved " + counted(count) + " to " + tools::printable(queue) + '\n';
    by_queue[queue] = count;
  }
  in.print(json::object{{"moved", by_queue}},
           text.empty() ? "moved no message\n" : text);
  auto error = text_at(last, {"error"});
  auto errors = error.empty() ? "" : "error: " + tools::printable(error) + '\n';
  for (const auto& x : array_at(last, {"targets"}))
    if (auto why = text_at(x, {"error"}); !why.empty() && why != error)
      errors += "error: " + counted(count_at(x, "stayed"))
                + " stayed: " + tools::printable(why) + '\n';
  std::cerr << errors;
  if (auto left = count_at(last, "left"); left > 0 && in.given.all)
    std::cerr << "the queue has " << counted(left) << " now\n";
  return errors.empty() ? exit_code::ok : exit_code::partial;
}

result<exit_code> move_messages(const context& in) {
  std::map<std::string, uint64_t> moved;
  auto offset = in.given.offset ? std::to_string(*in.given.offset) : "";
  for (std::string before;;) {
    auto query = tools::query_of({{"offset", offset},
                                  {"all", in.given.all ? "true" : ""},
                                  {"to", in.given.to},
                                  {"before", before}});
    auto answer = in.server.call({.method = "POST",
                                  .target = in.queue.path() + "/move" + query,
                                  .is_once = true});
    auto done = answer ? parse_answer(answer->body) : answer.error();
    if (!done && moved.empty())
      return done.error();
    if (!done)
      return report_move(
        in, json::object{{"error", tools::one_line(done.error())}}, moved);
    for (const auto& x : array_at(*done, {"targets"}))
      if (auto count = count_at(x, "moved"); count > 0)
        moved[text_at(x, {"queue"})] += count;
    before = text_at(*done, {"next", "before"});
    if (before.empty())
      return report_move(in, *done, moved);
    std::cerr << counted(count_at(*done, "left")) << " left\n";
  }
}

result<exit_code> purge(const context& in) {
  // A second purge would drop the messages that have come since the first.
  auto answer = EVENTD_TRY(in.server.call({.method = "POST",
                                           .target = in.queue.path() + "/purge",
                                           .is_repeatable = false}));
  auto parsed = parse_answer(answer.body);
  if (!parsed || find_at(*parsed, {"purged"}) == nullptr)
    return failure{ec::internal, "the answer does not say what was purged"};
  std::cout << "queue.eventd.dev/" << in.queue.name << " purged of "
            << counted(count_at(*parsed, "purged")) << '\n';
  return exit_code::ok;
}

// -- the command line ---------------------------------------------------------

struct builder {
  const globals& shared;
  std::shared_ptr<options> given = std::make_shared<options>();

  tools::command add(tools::command parent, const char* name, const char* about,
                     work what) const {
    auto command = parent.add_subcommand(name, about);
    command.runs([*this, what] { return run(shared, *given, what); });
    return command;
  }

  template <work What>
  tools::command add_for_queue(tools::command parent, const char* name,
                               const char* about) const {
    auto command = add(parent, name, about, on_queue<What>);
    command.add_option("QUEUE", &given->name, "NAME, or NAMESPACE/NAME")
      .required();
    return command;
  }

  void add_connections(tools::command app) const {
    auto list
      = add(app, "connections",
            "List or close the AMQP connections of all nodes", connections);
    list.footer("Examples:\n  eventctl connections -A\n"
                "  eventctl connections get ID -n shop\n"
                "  eventctl connections close ID -n shop");
    list.add_flag("-A,--all-namespaces", given->all,
                  "List the connections of all namespaces");
    auto get = add(list, "get", "Show a connection and its client properties",
                   show_connection);
    auto close
      = add(list, "close",
            "Close a connection, and requeue its unacknowledged messages",
            disconnect);
    for (const auto& command : {get, close})
      command
        .add_option("ID", &given->name,
                    "Connection id, from the CONNECTION column")
        .required()
        .not_empty();
    close.add_option("--reason", &given->reason,
                     "Reason to send to the client");
  }

  void add_messages(tools::command app) const {
    auto parent
      = app.add_subcommand("messages", "Read or move the messages in a queue");
    parent.require_subcommand();
    parent.footer("Reading consumes nothing. Examples:\n"
                  "  eventctl messages list shop/dead_letters\n"
                  "  eventctl messages get shop/dead_letters --offset 7\n"
                  "  eventctl messages move shop/dead_letters --all");
    add_for_queue<messages>(parent, "list",
                            "List the messages in delivery order")
      .add_option("--limit", &given->limit, "Maximum number to list")
      .show_default()
      .between(1, 10'000);
    auto get = add_for_queue<show_message>(
      parent, "get", "Show a message with all its properties and headers");
    get.add_option("--offset", &given->offset, "Offset of the message")
      .required()
      .between(0, INT64_MAX);
    get.add_flag("--body", given->body, "Print only the body, untruncated");
    auto move = add_for_queue<move_messages>(
      parent, "move", "Move dead letters back, or messages to another queue");
    auto which = move.add_choice("which", "The messages");
    which
      .add_option("--offset", &given->offset, "Only the message at this offset")
      .between(0, INT64_MAX);
    which.add_flag("--all", given->all, "All messages that are ready now");
    move
      .add_option("--to", &given->to,
                  "Target queue in the same namespace; default: the one that "
                  "last dead-lettered each message")
      .not_empty();
  }
};

} // namespace queues
} // namespace

tools::exit_code list_connections(const globals& shared, bool all_namespaces) {
  queues::options given;
  given.all = all_namespaces;
  return queues::run(shared, given, queues::connections);
}

std::string describe_consumers(tools::http_client& server,
                               const tools::object_ref& queue) {
  auto list = fetch(server, queue.path() + "/consumers?limit=20");
  // An older server lacks the route.
  if (!list && list.error() != ec::not_found)
    std::cerr << "warning: its consumers cannot be read: "
              << tools::one_line(list.error()) << '\n';
  if (!list || array_at(*list, {"items"}).empty())
    return {};
  return "Consumers:\n" + consumer_table(*list, "  ");
}

void add_queue_commands(tools::command app, const globals& shared) {
  queues::builder commands{shared};
  commands.add_connections(app);
  commands
    .add_for_queue<queues::consumers>(
      app, "consumers",
      "List the consumers of a queue, and count their unacknowledged messages")
    .footer("HOLDS is the offset that a consumer has held longest. Example:\n  "
            "eventctl consumers shop/invoices");
  commands.add_messages(app);
  commands
    .add_for_queue<queues::purge>(app, "purge",
                                  "Drop all ready messages from a queue")
    .footer("Unacknowledged messages are kept. Example:\n  eventctl purge "
            "shop/dead_letters");
}

} // namespace eventd::eventctl
