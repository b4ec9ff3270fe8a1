// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/commands.hpp"

namespace eventd::eventctl {

namespace {

constexpr auto footer = R"(Examples:
  eventctl create channel orders
  eventctl publish orders --type order.placed --data '{"apples": 3}'
  eventctl create subscription billing --channel orders --sink http://HOST/
  eventctl get subscriptions
  eventctl failed list billing
  eventctl help publish

Exit codes: 0 done, 1 error, 2 usage, 3 not found, 4 refused, 5 unreachable,
6 some of it failed, 7 the called member failed, 8 the outcome is unknown,
9 a conditional publish met a conflict.)";

} // namespace

void add_commands(tools::command app, globals& shared) {
  app.footer(footer);
  // Subcommands hand flags they do not know up to here: they may stand
  // anywhere on the line.
  app.fallthrough();
  app.require_subcommand();
  tools::add_server_flags(app, shared.flags);
  app.when_parsed([&shared] {
    shared.server = tools::choose_server(shared.flags);
    if (shared.server)
      shared.scope.context = shared.server->ns;
  });
  tools::add_namespace_flag(app, shared.scope);
  app
    .add_option("-o,--output", &shared.output,
                "Output format: table (the default on a terminal), json (the "
                "default otherwise) or yaml; get also has wide and name")
    .one_of({"table", "json", "yaml", "wide", "name"});
  app.add_flag("--no-color", shared.no_color,
               "Do not use colours, as with NO_COLOR");
  using adder = void (*)(tools::command, const globals&);
  auto add = [&](const char* title, std::initializer_list<adder> commands) {
    for (auto add_one : commands)
      add_one(app.section(title), shared);
  };
  add("Object commands", {add_create, add_update, add_apply, add_get,
                          add_describe, add_remove, add_logs});
  add("Event commands",
      {add_publish, add_read, add_watch, add_scheduled, add_erase});
  add("Delivery commands", {add_failed, add_trace, add_subscription});
  add("Group commands", {add_members, add_call, add_work, add_drain});
  add("Queue commands", {add_queue_commands});
  add("Administration commands",
      {add_cluster, add_move, add_backup, add_reclaim, add_audit, add_log_level,
       add_kubeconfig});
  add("Other commands", {add_about});
}

} // namespace eventd::eventctl
