// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/commands.hpp"

#include <iostream>
#include <memory>
#include <string>

#include <boost/json/serialize.hpp>

#include "tools/eventctl/fetch.hpp"
#include "tools/eventctl/table.hpp"

namespace eventd::eventctl {

namespace {

constexpr auto log_level_footer
  = R"(The level applies to the node at --server, until that restarts.

Examples:
  eventctl log-level
  eventctl log-level debug)";

tools::exit_code run_log_level(const globals& shared,
                               const std::string& level) {
  auto server = client_of(shared);
  if (!server)
    return tools::report(server.error());
  tools::http_request request{.target = "/v1/log-level"};
  if (!level.empty()) {
    request.method = "PUT";
    request.headers = {{"Content-Type", "application/json"}};
    request.body
      = boost::json::serialize(boost::json::object{{"level", level}});
  }
  auto answer = server->call(request);
  auto setting = answer ? parse_answer(answer->body) : answer.error();
  if (!setting)
    return tools::report(setting.error());
  if (shared.output == "json" || shared.output == "yaml") // JSON is YAML, too.
    std::cout << *setting << '\n';
  else if (level.empty())
    std::cout << text_at(*setting, {"level"}) << '\n';
  else
    std::cout << "node/" << text_at(*setting, {"node"}) << " now logs at level "
              << text_at(*setting, {"level"}) << '\n';
  return tools::exit_code::ok;
}

} // namespace

void add_log_level(tools::command app, const globals& shared) {
  auto level = std::make_shared<std::string>();
  auto command = app.add_subcommand(
    "log-level", "Show or change the log level of a node, without a restart");
  command.footer(log_level_footer);
  command.add_option("LEVEL", level.get(), "The new level")
    .one_of({"trace", "debug", "info", "warn", "error", "off"});
  command.runs([&shared, level] { return run_log_level(shared, *level); });
}

} // namespace eventd::eventctl
