// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// The commands that tell of eventctl itself.

#include <iostream>
#include <memory>

#include "runtime/base/config/config.hpp"
#include "tools/client/problem.hpp"
#include "tools/eventctl/commands.hpp"
#include "tools/eventctl/completion.hpp"
#include "tools/eventctl/fetch.hpp"
#include "tools/eventctl/table.hpp"
#include "tools/eventctl/yaml_text.hpp"

namespace eventd::eventctl {

namespace {

/// It works without a server, and then says why it has only one version.
tools::exit_code print_versions(const globals& shared) {
  constexpr std::chrono::seconds timeout{2};
  auto server = client_of(shared, {timeout, timeout});
  auto answer = server ? fetch(*server, "/version") : server.error();
  boost::json::object versions{{"eventctl", runtime::version_number()}};
  if (answer)
    versions["eventd"] = text_at(*answer, {"eventd"});
  if (shared.output == "json")
    std::cout << to_pretty_json(versions);
  else if (shared.output == "yaml")
    std::cout << to_yaml(versions);
  else
    for (const auto& [name, version] : versions)
      std::cout << name << ' ' << tools::printable(text_of(version)) << '\n';
  std::cout.flush();
  if (!answer)
    std::cerr << "note: the server's version is not known: "
              << tools::one_line(answer.error()) << '\n';
  return tools::exit_code::ok;
}

} // namespace

void add_about(tools::command app, const globals& shared) {
  auto words = std::make_shared<std::vector<std::string>>();
  auto help = app.add_subcommand("help", "Explain a command");
  help.footer("Example:\n  eventctl help create channel");
  help.add_option("COMMAND", words.get(), "The command to explain");
  help.runs([app, words] {
    auto text = app.help_of(*words);
    if (!text)
      return tools::report(text.error());
    std::cout << *text;
    return tools::exit_code::ok;
  });

  auto version = app.add_subcommand(
    "version", "Print the versions of eventctl and the server");
  version.footer("Example:\n  eventctl version");
  version.runs([&shared] { return print_versions(shared); });

  auto shell = std::make_shared<std::string>();
  auto completion = app.add_subcommand(
    "completion", "Print a script that completes commands and flags");
  completion.footer(
    "Example, for ~/.bashrc:\n  source <(eventctl completion bash)");
  completion.add_option("SHELL", shell.get(), "bash")
    .one_of({"bash"})
    .required();
  completion.runs([shell] {
    std::cout << bash_completion();
    return tools::exit_code::ok;
  });
}

} // namespace eventd::eventctl
