// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/commands.hpp"

#include <algorithm>
#include <iostream>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <boost/json/serialize.hpp>

#include "storage/model/ascii.hpp"
#include "tools/client/command_line.hpp"
#include "tools/client/problem.hpp"
#include "tools/eventctl/applied_fields.hpp"
#include "tools/eventctl/change.hpp"
#include "tools/eventctl/discovery.hpp"
#include "tools/eventctl/manifests.hpp"
#include "tools/eventctl/tally.hpp"

namespace eventd::eventctl {

namespace {

using tools::exit_code;

struct apply_options {
  file_options files;
  std::string validate = "strict";
  std::string dry_run = "none";
};

std::string apply_query(const apply_options& x) {
  auto validation = x.validate; // The API writes "Strict".
  validation.front() = ascii::upper(validation.front());
  return "?fieldValidation=" + validation
         + (x.dry_run == "none" ? "" : "&dryRun=All");
}

struct applied {
  change what;
  std::vector<std::string> warnings;
};

/// Sends one document; answers what became of it.
result<applied> apply_one(tools::http_client& server, discovery& kinds,
                          const manifest& x, const std::string& ns,
                          const std::string& query) {
  auto kind = kinds.find_manifest(x.api_version, x.kind);
  if (!kind)
    return kind.error();
  auto path = kind->path(x.ns.empty() ? ns : x.ns) + "/"
              + tools::percent_encoded(x.name);
  auto before
    = server.send({"GET", path, {{"Accept", "application/json"}}, {}});
  if (!before)
    return before.error();
  auto body = with_record(x.body.as_object());
  auto answer
    = server.call({.method = "PATCH",
                   .target = path + query,
                   .headers = {{"Content-Type", "application/apply-patch+yaml"},
                               {"Accept", "application/json"}},
                   .body = boost::json::serialize(body),
                   .is_repeatable = true});
  if (!answer)
    return answer.error();
  applied done{
    change_of(before->ok() ? before->body : "", answer->status, answer->body),
    warnings_in(answer->headers)};
  if (auto why = warning_of(answer->body); !why.empty())
    done.warnings.push_back(std::move(why));
  return done;
}

exit_code apply_all(const globals& shared, const apply_options& x) {
  auto manifests = load_manifests(x.files);
  if (!manifests)
    return tools::report(manifests.error());
  if (auto ok = shared.scope.check_exact(); !ok)
    return tools::report(ok.error());
  auto server = client_of(shared);
  if (!server)
    return tools::report(server.error());
  // Others may stand in them.
  std::ranges::stable_partition(*manifests, &manifest::is_namespace);
  discovery kinds{*server};
  tally outcome;
  for (auto& each : *manifests) {
    auto done
      = apply_one(*server, kinds, each, shared.scope.ns(), apply_query(x));
    if (done) {
      outcome.succeeded();
      std::cout << each.qualified() << ' ' << word_of(done->what)
                << (x.dry_run == "none" ? "" : " (dry run)") << std::endl;
      for (auto& warning : done->warnings)
        std::cerr << "warning: " << each.qualified() << ": " << warning << '\n';
      continue;
    }
    auto why = done.error();
    auto code = tools::exit_code_of(why.code);
    auto is_in_file = code == exit_code::refused || !why.field.empty();
    std::cerr << "error: " << (is_in_file ? place_of(each, why.field) : "")
              << each.qualified() << ": " << tools::one_line(why) << '\n';
    if (!outcome.failed(code))
      break;
  }
  return outcome.code();
}

} // namespace

void add_apply(tools::command app, const globals& shared) {
  auto x = std::make_shared<apply_options>();
  auto command = app.add_subcommand(
    "apply", "Create or update the objects that manifests describe");
  command.footer("Examples:\n  eventctl apply -f orders.yaml -f manifests/\n"
                 "  cat *.yaml | eventctl apply -f -");
  add_files(command, x->files,
            "Files or folders with manifests in YAML or JSON")
    .required();
  command
    .add_option("--validate", &x->validate,
                "How to treat unknown fields: strict refuses them, warn drops "
                "them with a warning, ignore drops them silently")
    .one_of({"strict", "warn", "ignore"})
    .show_default();
  command
    .add_flag("--dry-run{server}", x->dry_run,
              "Let the server check the manifests and warn, but change nothing")
    .one_of({"server", "none"});
  command.runs([&shared, x] { return apply_all(shared, *x); });
}

} // namespace eventd::eventctl
