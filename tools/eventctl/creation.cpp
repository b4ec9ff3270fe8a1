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
  auto is_generic = x.what.name == "Secret" && x.words.front() == "generic";
  if (x.words.size() > (is_generic ? 2 : 1))
    return failure{ec::invalid_config,
                   x.what.name == "Secret" // The word may be a secret.
                     ? "give one NAME, and --from-literal before each KEY=VALUE"
                     : "give one NAME; '" + x.words.back()
                         + "' is not expected"};
  x.name = x.words.back();
  if (!x.is_update)
    EVENTD_TRY(shared.scope.check_exact());
  auto names
    = EVENTD_TRY(tools::parse_name(x.name, shared.scope, {{x.what.plural}}));
  const auto& own = names.front();
  if (!own.amqp_name.empty() && !x.is_update && x.what.name != "Queue")
    return failure{ec::invalid_config,
                   "'" + x.name
                     + "' is not a name: write NAME or NAMESPACE/NAME with "
                       "lower-case letters, digits and '-'"};
  x.ns = own.ns;
  json::object out{{"apiVersion", x.what.api_version}, {"kind", x.what.name}};
  out["metadata"] = json::object{{"name", own.name}, {"namespace", own.ns}};
  if (!own.amqp_name.empty() && !x.is_update)
    out["spec"] = json::object{{"name", own.amqp_name}};
  auto done = x.flags.fill(out, /*may_remove=*/x.is_update);
  if (done && x.finish)
    done = x.finish(out);
  return done ? result<json::object>{std::move(out)} : done.error();
}

/// Sends the object, prints the server's warnings, and returns its answer.
result<tools::http_answer> send_object(creation& x, const char* method,
                                       const std::string& path,
                                       const json::object& object) {
  auto is_dry = x.dry_run == "server";
  auto answer = x.server->call(
    {.method = method,
     .target = path + (is_dry ? "?dryRun=All" : ""),
     .headers = {{"Content-Type", "application/json"}},
     .body = json::serialize(object),
     .is_repeatable = is_dry || x.is_update || x.what.name == "TokenRequest"});
  if (!answer) {
    auto why = answer.error();
    if (auto flag = x.flags.flag_of(why.field); !flag.empty())
      why.field = flag;
    if (why == ec::immutable_field)
      why.detail += "; only a new " + x.what.name + " can have this setting";
    if (why == ec::already_exists && why.detail.ends_with("being deleted"))
      why.detail += "; 'eventctl describe' shows what it waits for";
    else if (why == ec::already_exists)
      why.detail += "; to change it, use 'eventctl update " + x.what.singular
                    + "' with the same flags";
    return why;
  }
  auto warnings = warnings_in(answer->headers);
  warnings.push_back(warning_of(answer->body));
  for (const auto& text : warnings)
    if (!text.empty())
      std::cerr << "warning: " << tools::printable(text) << '\n';
  return answer;
}

struct stored_change {
  json::value object;
  change what = change::created;
};

result<stored_change> post_object(creation& x, json::object manifest) {
  if (x.dry_run == "client")
    return stored_change{json::value(std::move(manifest))};
  auto path = x.what.path(x.ns);
  if (x.what.name == "TokenRequest")
    path += '/' + text_at(manifest, {"metadata", "name"}) + "/token";
  else
    manifest = with_record(std::move(manifest));
  auto answer = EVENTD_TRY(send_object(x, "POST", path, manifest));
  return stored_change{EVENTD_TRY(parse_answer(answer.body))};
}

/// Writes the object back only if nobody has changed it since it was read.
result<stored_change> put_object(creation& x, const json::object& filled) {
  constexpr int attempts_max = 10;
  auto path = x.what.path(x.ns) + '/' + text_at(filled, {"metadata", "name"});
  for (int attempt = 1;; ++attempt) {
    auto before = EVENTD_TRY(fetch(*x.server, path));
    if (!before.is_object())
      return failure{ec::internal, "the server's answer is not an object"};
    auto object = before.get_object();
    object.stable_erase("status");
    for (const auto& flag : x.unset)
      EVENTD_TRY(x.flags.unset(flag, object));
    if (x.prepare)
      x.prepare(object);
    x.flags.update(object, filled);
    auto answer = send_object(x, "PUT", path, object);
    if (answer)
      return stored_change{
        EVENTD_TRY(parse_answer(answer->body)),
        change_of(json::serialize(before), answer->status, answer->body)};
    if (answer.error() != ec::conflict || attempt == attempts_max)
      return answer.error();
  }
}

result<void> store_object(const globals& shared, creation& x) {
  if (x.dry_run != "client")
    x.server.emplace(EVENTD_TRY(client_of(shared)));
  auto filled = EVENTD_TRY(manifest_of(shared, x));
  if (x.is_update && !x.flags.has_any() && x.unset.empty())
    return failure{ec::invalid_config,
                   "name a setting to change; 'eventctl update "
                     + x.what.singular + " --help' lists them"};
  auto [object, what]
    = EVENTD_TRY(x.is_update ? put_object(x, filled) : post_object(x, filled));
  auto is_dry = x.dry_run != "none";
  auto more = x.follow_up && !is_dry ? EVENTD_TRY(x.follow_up(object)) : "";
  auto name = x.what.qualified() + '/' + text_at(object, {"metadata", "name"});
  auto prints_manifest = is_dry && !x.is_update && shared.output != "name";
  if (prints_manifest && x.companion)
    object = json::value{{"apiVersion", "v1"},
                         {"kind", "List"},
                         {"items", json::array{*x.companion, object}}};
  if (x.what.name == "TokenRequest" && !is_dry) {
    make_stdout_private();
    auto listed = text_at(object, {"status", "name"});
    if (listed.empty())
      std::cerr << "warning: this token is not listed, and cannot be revoked "
                   "on its own\n";
    else
      std::cerr << "to revoke it: eventctl delete token " << listed << " -n "
                << text_at(object, {"metadata", "namespace"}) << '\n';
  }
  if (shared.output == "json")
    std::cout << to_pretty_json(object);
  else if (shared.output == "yaml" || prints_manifest)
    std::cout << to_yaml(object);
  else if (x.what.name == "TokenRequest")
    std::cout << text_at(object, {"status", "token"}) << '\n';
  else if (shared.output == "name")
    std::cout << name << '\n';
  else
    std::cout << name << ' '
              << word_of(x.companion && x.is_update ? change::configured : what)
              << (is_dry ? " (dry run)\n" : "\n") << more;
  return {};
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
  command.add_option("NAME", &x->words, "[NAMESPACE/]NAME").required();
  command.runs([&shared, x] {
    auto done = store_object(shared, *x);
    return done ? exit_code::ok : tools::report(done.error());
  });
  return x;
}

void add_kind(tools::command parent, const globals& shared,
              const creatable& what, bool is_update) {
  auto word = ascii::lower(what.name);
  auto x = add_creation(
    parent.add_subcommand(word, is_update ? "Change a " + what.name
                                          : "Create " + what.about),
    shared, {what.api_version, what.name, word + 's', word},
    is_update ? what.update_examples : what.create_examples);
  x->is_update = is_update;
  what.add_flags(*x);
  std::string removal = is_update ? "; KEY- removes it" : "";
  x->flags.add_pairs("-l,--label", {"metadata", "labels"}, "a label" + removal);
  x->flags.add_pairs("--annotation", {"metadata", "annotations"},
                     "an annotation" + removal);
  if (!is_update) {
    x->command
      .add_flag("--dry-run{client}", x->dry_run,
                "Print the manifest, and create nothing. With "
                "--dry-run=server, the server checks it")
      .one_of({"client", "server", "none"});
    return;
  }
  x->command
    .add_option("--unset", &x->unset,
                "Remove the setting of this flag, such as --unset timeout")
    .one_at_a_time();
  x->command
    .add_flag("--dry-run{server}", x->dry_run,
              "Let the server check the change and warn, but change nothing")
    .one_of({"server", "none"});
}

} // namespace eventd::eventctl
