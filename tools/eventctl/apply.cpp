// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/commands.hpp"

#include <algorithm>
#include <cstdint>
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

/// The order in which the objects of a manifest are applied.
enum class stage : uint8_t { space, other, subscription, sender };

bool is_source(const manifest& object) {
  return object.kind.ends_with("Source") || object.kind == "SinkBinding";
}

bool is_subscription(const manifest& object) {
  return object.kind == "Subscription" || object.kind == "Trigger";
}

/// Whether a subscriber could miss a source's events without this object.
bool carries_events(const manifest& object) {
  return is_subscription(object) || object.kind.ends_with("Channel")
         || object.kind == "Broker" || object.kind == "Sequence"
         || object.kind == "Parallel" || object.kind == "Queue";
}

/// Namespaces go first, because other objects may be in them. Sources go last,
/// because a new Subscription gets only later events. It takes its position
/// once its channel exists, so it goes after that.
class apply_order {
public:
  explicit apply_order(const std::vector<manifest>& all)
    : has_sources_(std::ranges::any_of(all, is_source)
                   && std::ranges::any_of(all, carries_events)),
      has_bindings_(
        std::ranges::contains(all, "SinkBinding", &manifest::kind)) {}

  stage operator()(const manifest& object) const {
    if (object.is_namespace())
      return stage::space;
    if (!has_sources_)
      return stage::other;
    // A program should not start without the sink of its SinkBinding.
    auto is_program = object.kind == "Deployment"
                      || object.api_version.starts_with("serving.knative.dev/");
    if (is_source(object) || (has_bindings_ && is_program))
      return stage::sender;
    return is_subscription(object) ? stage::subscription : stage::other;
  }

private:
  bool has_sources_;
  bool has_bindings_;
};

exit_code apply_all(const globals& shared, const apply_options& x) {
  auto manifests = load_manifests(x.files);
  if (!manifests)
    return tools::report(manifests.error());
  if (auto ok = shared.scope.check_exact(); !ok)
    return tools::report(ok.error());
  auto server = client_of(shared);
  if (!server)
    return tools::report(server.error());
  apply_order stage_of{*manifests};
  std::ranges::stable_sort(*manifests, {}, stage_of);
  const manifest* missing = nullptr; // It has failed, and sources may need it.
  discovery kinds{*server};
  tally outcome;
  for (auto& each : *manifests) {
    if (missing && stage_of(each) == stage::sender) {
      std::cerr << "error: " << each.qualified() << ": not applied, because "
                << missing->qualified()
                << " has failed, and would miss its events\n";
      continue;
    }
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
    if (carries_events(each))
      missing = &each;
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
