// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/commands.hpp"

#include <algorithm>
#include <functional>
#include <iostream>
#include <memory>
#include <string>
#include <vector>

#include "runtime/gateway/access/audit_log.hpp"
#include "tools/client/command_line.hpp"
#include "tools/client/problem.hpp"
#include "tools/eventctl/change.hpp"
#include "tools/eventctl/discovery.hpp"
#include "tools/eventctl/manifests.hpp"
#include "tools/eventctl/tally.hpp"

namespace eventd::eventctl {

namespace {

using tools::exit_code;

struct delete_options {
  std::vector<std::string> words;
  file_options files;
  bool ignore_not_found = false;
};

/// What to delete, as manifests without a body.
result<std::vector<manifest>>
wanted(const globals& shared, const delete_options& x, discovery& kinds) {
  std::vector<manifest> out;
  if (x.words.empty()) {
    auto all = load_manifests(x.files);
    // A namespace takes with it what stands in it.
    if (all)
      std::ranges::stable_partition(*all, std::not_fn(&manifest::is_namespace));
    return all;
  }
  auto targets = kinds.targets(x.words, shared.scope);
  if (!targets)
    return targets.error();
  for (auto& each : *targets)
    out.push_back({each.kind.api_version, each.kind.name, each.ns, each.name});
  return out;
}

/// Returns the server's warnings, which say how many events go.
result<std::vector<std::string>> remove_one(tools::http_client& server,
                                            discovery& kinds, const manifest& x,
                                            const std::string& ns) {
  auto kind = kinds.find_manifest(x.api_version, x.kind);
  if (!kind)
    return kind.error();
  auto answer = server.call({"DELETE",
                             kind->path(x.ns.empty() ? ns : x.ns) + "/"
                               + tools::percent_encoded(x.name),
                             {},
                             {}});
  if (!answer)
    return answer.error();
  return warnings_in(answer->headers);
}

exit_code remove_all(const globals& shared, const delete_options& x) {
  auto server = client_of(shared);
  if (!server)
    return tools::report(server.error());
  discovery kinds{*server};
  auto manifests = wanted(shared, x, kinds);
  if (!manifests)
    return tools::report(manifests.error());
  tally outcome;
  for (auto& each : *manifests) {
    auto done = remove_one(*server, kinds, each, shared.scope.ns());
    if (done) {
      outcome.succeeded();
      std::cout << each.qualified() << " deleted" << std::endl;
      for (const auto& warning : *done)
        std::cerr << "warning: " << warning << '\n';
      continue;
    }
    if (done.error() == ec::not_found && x.ignore_not_found)
      continue;
    std::cerr << "error: " << each.qualified() << ": "
              << tools::one_line(done.error()) << '\n';
    if (!outcome.failed(tools::exit_code_of(done.error().code)))
      break;
  }
  return outcome.code();
}

} // namespace

void add_remove(tools::command app, const globals& shared) {
  auto x = std::make_shared<delete_options>();
  auto command = app.add_subcommand("delete", "Delete objects");
  command.footer("Examples:\n  eventctl delete channel orders -n shop\n"
                 "  eventctl delete -f orders.yaml");
  command.add_option("KIND", &x->words,
                     "KIND [NAMESPACE/]NAME..., or [NAMESPACE/]KIND/NAME...");
  add_files(command, x->files,
            "Delete the objects that these files or folders describe");
  command.add_flag("--ignore-not-found", x->ignore_not_found,
                   "Do not fail if an object does not exist");
  command.when_parsed([x] {
    auto by_name = name_objects(x->words);
    if (by_name == x->words.empty() || by_name != x->files.paths.empty())
      tools::refuse_usage("give either KIND and NAME, or -f FILE");
    for (const auto& word : x->words)
      if (runtime::access::find_token_in(word) != word.npos)
        tools::refuse_usage("this is a token, not its name; 'eventctl get "
                            "tokens' lists the names");
  });
  command.runs([&shared, x] { return remove_all(shared, *x); });
}

} // namespace eventd::eventctl
