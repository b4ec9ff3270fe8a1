// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/commands.hpp"

#include <array>
#include <iostream>
#include <memory>

#include <boost/json/serialize.hpp>
#include <openssl/evp.h>
#include <unistd.h>

#include "actors/kind/queues/queues.hpp"
#include "actors/kind/rbac/user.hpp"
#include "runtime/gateway/access/password.hpp"
#include "storage/model/try.hpp"
#include "tools/eventctl/fetch.hpp"
#include "tools/eventctl/table.hpp"
#include "tools/eventctl/yaml_text.hpp"

namespace eventd::eventctl {

namespace {

constexpr auto users_path = "/apis/eventd.dev/v1/amqpusers";

struct user_flags {
  std::string name;
  std::string password_file;
  std::vector<std::string> vhosts;
  std::vector<std::string> tags;
  actors::vhost_permission patterns{"", ".*", ".*", ".*"};
  bool reads_stdin = false;
  bool updates = false;
  bool is_dry = false;

  bool sets_password() const {
    return !updates || reads_stdin || !password_file.empty()
           || (vhosts.empty() && tags.empty());
  }
};

result<std::string> prompt_for_password() {
  std::array<char, 1'024> typed{};
  if (EVP_read_pw_string(typed.data(), typed.size() - 1, "Password: ", 1) != 0)
    return failure{ec::invalid_config, "type the same password twice"};
  return std::string{typed.data()};
}

/// Only the hash leaves this machine.
result<std::string> read_password_hash(const user_flags& flags) {
  auto path = flags.password_file.empty() ? "-" : flags.password_file;
  auto text = EVENTD_TRY(path == "-" && ::isatty(STDIN_FILENO) == 1
                           ? prompt_for_password()
                           : tools::read_file(path));
  text.erase(text.find_last_not_of("\r\n") + 1);
  if (text.empty())
    return failure{
      ec::invalid_config,
      "the password is empty; pipe it in, or give --password-file"};
  return runtime::access::hash_password({text});
}

result<boost::json::object> changed_user(actors::amqp_user user,
                                         user_flags flags) {
  if (flags.sets_password()) {
    auto hash = EVENTD_TRY(read_password_hash(flags));
    user.password_hash = hash;
  }
  if (!flags.tags.empty())
    user.tags = flags.tags;
  if (flags.vhosts.empty() && !flags.updates)
    flags.vhosts = {"/"};
  for (const auto& vhost : flags.vhosts) {
    std::erase_if(user.permissions,
                  [&](const auto& x) { return x.vhost == vhost; });
    user.permissions.emplace_back(flags.patterns).vhost = vhost;
  }
  return actors::user_manifest(user);
}

result<boost::json::value> store_user(const globals& shared,
                                      const user_flags& flags) {
  auto server = client_of(shared);
  auto path
    = std::string{users_path}
      + (flags.updates ? '/' + actors::object_name_for(flags.name) : "");
  result<boost::json::value> current;
  if (flags.updates)
    current = server ? fetch(*server, path) : server.error();
  if (!current)
    return current;
  const auto* old = current->if_object();
  auto manifest = EVENTD_TRY(changed_user(
    old ? actors::read_user(*old) : actors::amqp_user{flags.name}, flags));
  if (flags.is_dry)
    return boost::json::value(manifest);
  if (!server)
    return server.error();
  if (old) // With its resourceVersion, so that no other change is lost.
    manifest["metadata"] = actors::object_at(*old, "metadata");
  auto answer = server->call({.method = old ? "PUT" : "POST",
                              .target = path,
                              .headers = {{"Content-Type", "application/json"}},
                              .body = boost::json::serialize(manifest),
                              .is_repeatable = false});
  if (answer)
    return parse_answer(answer->body);
  auto why = answer.error();
  if (why == ec::already_exists)
    why.detail += "; to change it, add --update";
  return why;
}

tools::exit_code create_user(const globals& shared, const user_flags& flags) {
  auto user = store_user(shared, flags);
  if (!user)
    return tools::report(user.error());
  const auto* done = flags.updates ? " configured\n" : " created\n";
  if (shared.output == "json")
    std::cout << to_pretty_json(*user);
  else if (shared.output == "yaml" || (flags.is_dry && shared.output != "name"))
    std::cout << to_yaml(*user);
  else
    std::cout << "amqpuser.eventd.dev/" << actors::object_name_for(flags.name)
              << (shared.output == "name" ? "\n" : done);
  return tools::exit_code::ok;
}

} // namespace

void add_create_user(tools::command create, const globals& shared) {
  auto flags = std::make_shared<user_flags>();
  auto command = create.add_subcommand(
    "user", "Create a user with a password for AMQP (RabbitMQ) clients");
  command.footer(
    "Prompts for the password, or reads it from a pipe. Examples:\n"
    "  eventctl create user shop --vhost prod\n"
    "  eventctl create user ops --tag administrator --password-file ops.txt\n"
    "  eventctl create user shop --update    # a new password");
  command.add_option("NAME", &flags->name, "User name").required().not_empty();
  command
    .add_option("--password-file", &flags->password_file,
                "File with the password")
    .not_empty();
  command
    .add_flag("--password-stdin", flags->reads_stdin,
              "Read the password from standard input")
    .excludes("--password-file");
  command
    .add_option("--vhost", &flags->vhosts,
                "Virtual host to which the user's permissions apply; may be "
                "repeated; default: /")
    .one_at_a_time();
  auto add_pattern = [&](const char* flag, std::string& value,
                         const std::string& verbs) {
    command
      .add_option(flag, &value,
                  "Regular expression for the names that the user may " + verbs)
      .show_default()
      .needs("--vhost");
  };
  add_pattern("--configure", flags->patterns.configure, "declare and delete");
  add_pattern("--write", flags->patterns.write, "publish to");
  add_pattern("--read", flags->patterns.read, "consume from");
  command
    .add_option(
      "--tag", &flags->tags,
      "RabbitMQ user tag, such as monitoring or administrator; may be repeated")
    .one_at_a_time();
  command.add_flag("--update", flags->updates,
                   "Update an existing user from the other flags, or else "
                   "change its password");
  command.add_flag("--dry-run", flags->is_dry,
                   "Print the manifest, and change nothing");
  command.when_parsed([&shared, flags] {
    if (!shared.scope.flag.empty() && flags->vhosts.empty())
      tools::refuse_usage("a user has no namespace; give --vhost");
  });
  command.runs([&shared, flags] { return create_user(shared, *flags); });
}

} // namespace eventd::eventctl
