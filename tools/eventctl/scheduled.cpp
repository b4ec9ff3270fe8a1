// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/commands.hpp"

#include <iostream>
#include <memory>

#include "runtime/base/net/clock.hpp"
#include "storage/model/calendar.hpp"
#include "tools/client/problem.hpp"
#include "tools/eventctl/fetch.hpp"
#include "tools/eventctl/table.hpp"
#include "tools/eventctl/yaml_text.hpp"

namespace eventd::eventctl {

namespace {

namespace json = boost::json;
using tools::exit_code;

constexpr int64_t scheduled_limit_default = 10'000;

struct scheduled_options {
  std::string channel;
  std::string id;
  std::string source = "/eventctl";
  std::optional<int64_t> limit;
};

void print_scheduled(const json::value& list, const std::string& channel) {
  std::vector<table_row> rows{
    {"DELIVER AT", "DUE", "ID", "SOURCE", "TYPE", "SUBJECT"}};
  for (const auto& x : array_at(list, {"items"})) {
    auto at = text_at(x, {"deliverAt"});
    auto left_ms = parse_rfc3339(at).value_or(0) - runtime::wall_ms();
    rows.push_back(
      {at,
       left_ms >= 0 ? "in " + short_age(left_ms) : short_age(-left_ms) + " ago",
       text_at(x, {"id"}), text_at(x, {"source"}), text_at(x, {"type"}),
       text_at(x, {"subject"})});
  }
  if (rows.size() == 1)
    std::cerr << "no delayed events for " << channel << '\n';
  else
    std::cout << to_text(rows, false);
  if (find_at(list, {"next"}) != nullptr)
    std::cerr << text_at(list, {"total"})
              << " delayed events; raise --limit to "
              << "see more\n";
}

result<json::value> act_on_one(tools::http_client& server,
                               const std::string& path,
                               const scheduled_options& x,
                               std::string_view verb) {
  auto query = tools::query_of({{"id", x.id}, {"source", x.source}});
  if (verb == "get")
    return fetch(server, path + "/event" + query);
  // A second attempt would not find the event any more.
  auto answer
    = server.call({.method = verb == "send" ? "POST" : "DELETE",
                   .target = path + (verb == "send" ? "/send" : "") + query,
                   .is_once = true});
  return answer ? parse_answer(answer->body) : answer.error();
}

exit_code run_scheduled(const globals& shared, const scheduled_options& x,
                        std::string_view verb) {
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
  path.replace(path.rfind('/'), path.npos, "/scheduled");
  auto said = verb == "list"
                ? fetch_pages(*server, path, "from",
                              x.limit.value_or(scheduled_limit_default))
                : act_on_one(*server, path, x, verb);
  if (!said) {
    auto why = said.error();
    if (why.field == "source")
      why.detail += "; name it with --source";
    return tools::report(why);
  }
  if (shared.output == "yaml")
    std::cout << to_yaml(*said);
  else if (shared.output == "json" || verb == "get")
    std::cout << to_pretty_json(*said);
  else if (verb == "send")
    std::cout << "sent " << tools::printable(x.id) << '\n';
  else if (verb == "cancel")
    std::cout << tools::printable("cancelled " + x.id + ", which was due at "
                                  + text_at(*said, {"deliverAt"}))
              << '\n';
  else
    print_scheduled(*said, channel->text());
  return exit_code::ok;
}

tools::command add_scheduled_verb(tools::command parent, const globals& shared,
                                  const std::shared_ptr<scheduled_options>& x,
                                  const std::string& verb,
                                  const std::string& about) {
  auto command = parent.add_subcommand(verb, about);
  command.add_option("CHANNEL", &x->channel, tools::log_name_help).required();
  command.runs([&shared, x, verb] { return run_scheduled(shared, *x, verb); });
  return command;
}

} // namespace

void add_scheduled(tools::command app, const globals& shared) {
  auto parent = app.add_subcommand("scheduled",
                                   "List, read, send or cancel delayed events");
  parent.require_subcommand();
  parent.footer(
    "Examples:\n  eventctl scheduled list shop/reminders\n"
    "  eventctl scheduled get shop/reminders --id remind-7 --source /shop\n"
    "  eventctl scheduled send shop/reminders --id remind-7 --source /shop\n"
    "  eventctl scheduled cancel shop/reminders --id remind-7 "
    "--source /shop\n\n"
    "get, send and cancel exit with 4 if it is too late, and with 3 "
    "if there is no such event.");
  auto x = std::make_shared<scheduled_options>();
  add_scheduled_verb(parent, shared, x, "list",
                     "List delayed events, earliest first")
    .add_option("--limit", &x->limit, "Maximum number to list; default: 10000")
    .between(1, INT64_MAX);
  for (auto [verb, about] :
       {std::pair{"get", "Show a delayed event with its data"},
        {"send", "Publish a delayed event now"},
        {"cancel", "Cancel a delayed event, so that it is never published"}}) {
    auto command = add_scheduled_verb(parent, shared, x, verb, about);
    command.add_option("--id", &x->id, "Id of the event")
      .required()
      .not_empty();
    command.add_option("--source", &x->source, "Source of the event")
      .show_default()
      .not_empty();
  }
}

} // namespace eventd::eventctl
