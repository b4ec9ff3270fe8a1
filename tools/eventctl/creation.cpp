// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/creation.hpp"

#include <iostream>

#include <boost/json/serialize.hpp>

#include "storage/model/ascii.hpp"
#include "storage/model/try.hpp"
#include "tools/client/problem.hpp"
#include "tools/eventctl/applied_fields.hpp"
#include "tools/eventctl/change.hpp"
#include "tools/eventctl/fetch.hpp"
#include "tools/eventctl/references.hpp"
#include "tools/eventctl/shorthand.hpp"
#include "tools/eventctl/table.hpp"
#include "tools/eventctl/yaml_text.hpp"

namespace eventd::eventctl {

namespace {

namespace json = boost::json;
using tools::exit_code;

result<json::object> manifest_of(const globals& shared, creation& x) {
  EVENTD_TRY(shared.scope.check_exact());
  auto names
    = EVENTD_TRY(tools::parse_name(x.name, shared.scope, {{x.what.plural}}));
  const auto& own = names.front();
  if (!own.amqp_name.empty())
    return failure{ec::invalid_config,
                   "'" + x.name
                     + "' is not a name: write NAME or NAMESPACE/NAME with "
                       "lower-case letters, digits and '-'"};
  x.ns = own.ns;
  json::object out{{"apiVersion", x.what.api_version}, {"kind", x.what.name}};
  out["metadata"] = json::object{{"name", own.name}, {"namespace", own.ns}};
  auto done = x.flags.fill(out);
  if (done)
    done = check_filter(out);
  if (done && x.finish)
    done = x.finish(out);
  return done ? result<json::object>{std::move(out)} : done.error();
}

result<json::value> post_object(creation& x, const json::value& manifest) {
  auto is_token = x.what.name == "TokenRequest";
  auto path = x.what.path(text_at(manifest, {"metadata", "namespace"}));
  if (is_token)
    path += '/' + text_at(manifest, {"metadata", "name"}) + "/token";
  auto is_dry = x.dry_run == "server";
  auto answer = x.server->call(
    {.method = "POST",
     .target = path + (is_dry ? "?dryRun=All" : ""),
     .headers = {{"Content-Type", "application/json"}},
     .body = json::serialize(is_token ? manifest.as_object()
                                      : with_record(manifest.as_object())),
     .is_repeatable = is_token || is_dry});
  if (!answer) {
    auto why = answer.error();
    if (auto flag = x.flags.flag_of(why.field); !flag.empty())
      why.field = flag;
    if (why == ec::already_exists)
      why.detail += "; to create or update it, pipe the output of --dry-run "
                    "into 'eventctl apply -f -' with the same server flags";
    return why;
  }
  auto warnings = warnings_in(answer->headers);
  warnings.push_back(warning_of(answer->body));
  for (const auto& text : warnings)
    if (!text.empty())
      std::cerr << "warning: " << tools::printable(text) << '\n';
  return parse_answer(answer->body);
}

exit_code create_object(const globals& shared, creation& x) {
  if (x.dry_run != "client") {
    auto server = client_of(shared);
    if (!server)
      return tools::report(server.error());
    x.server.emplace(std::move(*server));
  }
  auto manifest = manifest_of(shared, x);
  if (!manifest)
    return tools::report(manifest.error());
  auto made = x.dry_run == "client" ? field_value{json::value(*manifest)}
                                    : post_object(x, *manifest);
  if (!made)
    return tools::report(made.error());
  auto is_dry = x.dry_run != "none";
  auto more = x.follow_up && !is_dry ? x.follow_up(*made) : std::string{};
  if (!more)
    return tools::report(more.error());
  if (is_dry && x.companion && shared.output != "name")
    made = json::value{{"apiVersion", "v1"},
                       {"kind", "List"},
                       {"items", json::array{*x.companion, *made}}};
  if (shared.output == "json")
    std::cout << to_pretty_json(*made);
  else if (shared.output == "yaml" || (is_dry && shared.output != "name"))
    std::cout << to_yaml(*made);
  else if (x.what.name == "TokenRequest")
    std::cout << text_at(*made, {"status", "token"}) << '\n';
  else
    std::cout << x.what.qualified() << '/'
              << text_at(*made, {"metadata", "name"})
              << (shared.output == "name" ? "\n" : " created\n" + *more);
  return exit_code::ok;
}

} // namespace

manifest_flags::reader sink_reader(creation& x) {
  return [&x](const std::string& text) {
    return as_field(find_sink(x.server ? &*x.server : nullptr, text, x.ns));
  };
}

std::shared_ptr<creation> add_creation(tools::command command,
                                       const globals& shared, kind what,
                                       const std::string& examples) {
  auto x = std::make_shared<creation>(command, std::move(what));
  command.footer("Examples:\n" + examples);
  command.add_option("NAME", &x->name, "[NAMESPACE/]NAME").required();
  command.runs([&shared, x] { return create_object(shared, *x); });
  return x;
}

void add_kind(tools::command parent, const globals& shared,
              const char* api_version, const std::string& name,
              const std::string& about, const std::string& examples,
              void (*add_flags)(creation&)) {
  auto word = ascii::lower(name);
  auto x = add_creation(parent.add_subcommand(word, about), shared,
                        {api_version, name, word + 's', word}, examples);
  add_flags(*x);
  x->flags.add_pairs("-l,--label", {"metadata", "labels"}, "a label");
  x->flags.add_pairs("--annotation", {"metadata", "annotations"},
                     "an annotation, such as eventd.dev/rate=10");
  x->command
    .add_flag("--dry-run{client}", x->dry_run,
              "Print the manifest, and create nothing. With --dry-run=server, "
              "the server checks it")
    .one_of({"client", "server", "none"});
}

} // namespace eventd::eventctl
