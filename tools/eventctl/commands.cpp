// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/commands.hpp"

namespace eventd::eventctl {

namespace {

constexpr auto footer = R"(Examples:
  eventctl create channel orders
  eventctl apply -f channel.yaml
  eventctl get channels -A
  eventctl publish orders --data '{"n":1}'
  eventctl watch shop/orders
  eventctl call default/agents --all --data @rules.json

Exit codes: 0 done, 1 error, 2 usage, 3 not found, 4 refused, 5 unreachable,
6 some of it failed, 7 the called member failed, 8 the outcome is unknown.)";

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
  add_apply(app, shared);
  add_create(app, shared);
  add_get(app, shared);
  add_describe(app, shared);
  add_remove(app, shared);
  add_publish(app, shared);
  add_read(app, shared);
  add_watch(app, shared);
  add_members(app, shared);
  add_call(app, shared);
  add_work(app, shared);
  add_drain(app, shared);
  add_subscription(app, shared);
  add_failed(app, shared);
  add_scheduled(app, shared);
  add_queue_commands(app, shared);
  add_trace(app, shared);
  add_cluster(app, shared);
  add_backup(app, shared);
  add_reclaim(app, shared);
  add_log_level(app, shared);
  add_kubeconfig(app, shared);
}

} // namespace eventd::eventctl
