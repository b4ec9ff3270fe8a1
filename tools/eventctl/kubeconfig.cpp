// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/eventctl/commands.hpp"

#include <cerrno>
#include <iostream>
#include <memory>
#include <utility>
#include <vector>

#include <boost/json/value.hpp>
#include <sys/stat.h>
#include <unistd.h>

#include "runtime/base/config/kube_access.hpp"
#include "storage/model/base64.hpp"
#include "tools/client/credentials.hpp"
#include "tools/client/problem.hpp"
#include "tools/eventctl/fetch.hpp"
#include "tools/eventctl/yaml_text.hpp"

namespace eventd::eventctl {

namespace {

namespace json = boost::json;
using tools::exit_code;

struct kubeconfig_options {
  bool is_admin = false;
  std::string data_dir;
};

json::array list_of_one(const char* name, const char* key, json::object x) {
  json::array list;
  list.push_back(json::object{{"name", name}, {key, std::move(x)}});
  return list;
}

/// Returns a kubeconfig with one context. The context, its cluster and its user
/// have the same name.
json::value kubeconfig_of(const tools::chosen_server& server,
                          const std::string& ns, const std::string& token) {
  constexpr auto name = "eventd";
  json::object cluster{{"server", server.address.base()}};
  // Plain HTTP has no certificate. kubectl ignores this field then, but
  // Kubernetes' JavaScript client refuses an http URL without it.
  if (!server.address.is_tls)
    cluster["insecure-skip-tls-verify"] = true;
  else if (!server.ca.empty())
    cluster["certificate-authority-data"] = to_base64(server.ca);
  cluster["extensions"]
    = list_of_one(runtime::kubeconfig_mark, "extension", {});
  json::object config{{"apiVersion", "v1"}, {"kind", "Config"}};
  config["clusters"] = list_of_one(name, "cluster", cluster);
  json::object context{{"cluster", name}, {"namespace", ns}};
  if (!token.empty()) {
    context["user"] = name;
    config["users"] = list_of_one(name, "user", json::object{{"token", token}});
  }
  config["contexts"] = list_of_one(name, "context", context);
  config["current-context"] = name;
  return config;
}

result<tools::chosen_server> server_of_admin(tools::server_flags flags,
                                             const std::string& data_dir) {
  if (!flags.kubeconfig.empty() || !flags.token_file.empty())
    return failure{ec::invalid_config,
                   "--admin cannot be used with --kubeconfig or --token-file"};
  std::vector<std::string> folders{
    data_dir.empty() ? tools::environment("EVENTD_DATA_DIR") : data_dir};
  if (folders.front().empty())
    folders = {"./eventd-data", "/var/lib/eventd"};
  std::string tried;
  for (const auto& folder : folders) {
    flags.kubeconfig = folder + "/access/admin.kubeconfig";
    if (::access(flags.kubeconfig.c_str(), R_OK) == 0)
      return tools::choose_server(flags);
    if (errno == EACCES)
      return failure{ec::io_error, "you may not read " + flags.kubeconfig
                                     + "; run this as root or eventd's user"};
    tried += (tried.empty() ? "" : " or ") + flags.kubeconfig;
  }
  return failure{
    ec::not_found,
    "there is no " + tried
      + "; give the --data-dir of a node that authenticates clients, such as "
        "one started with --tls, and wait until it is ready"};
}

void warn_if_useless(const tools::url& address) {
  tools::client_options timeouts;
  timeouts.answer_timeout = timeouts.connect_timeout;
  tools::http_client server{address, timeouts};
  auto found = fetch(server, "/apis");
  if (!found && found.error() == ec::not_found)
    std::cerr
      << "warning: " << address.base()
      << " answers, but this version of eventd is too old for kubectl\n";
  else if (!found)
    std::cerr << "warning: kubectl will not reach the server: "
              << tools::one_line(found.error()) << '\n';
}

exit_code print_kubeconfig(const globals& shared, const kubeconfig_options& x) {
  auto server
    = x.is_admin ? server_of_admin(shared.flags, x.data_dir) : shared.server;
  if (!server)
    return tools::report(server.error());
  if (std::exchange(server->address.nodes, nullptr))
    std::cerr << "warning: a kubeconfig has one server, so it names only "
              << server->address.base() << '\n';
  auto token = server->address.identity->token();
  // The file may be for somebody else, who must not get ours by accident.
  if (!token.empty() && !x.is_admin && shared.flags.token_file.empty()) {
    std::cerr << "warning: the kubeconfig has no user; add --token-file or "
                 "--admin to include one\n";
    token.clear();
  }
  if (!token.empty())
    make_stdout_private();
  // The file gets the namespace as it was typed.
  const auto& scope = shared.scope;
  auto config = kubeconfig_of(
    *server, scope.flag.empty() ? scope.ns() : scope.flag, token);
  std::cout << (shared.output == "json" ? to_pretty_json(config)
                                        : to_yaml(config))
            << std::flush;
  if (!token.empty() && !server->address.is_tls)
    std::cerr << "warning: kubectl sends no token over plain HTTP\n";
  warn_if_useless(server->address);
  return exit_code::ok;
}

} // namespace

void add_kubeconfig(tools::command app, const globals& shared) {
  auto x = std::make_shared<kubeconfig_options>();
  auto command = app.add_subcommand(
    "kubeconfig", "Print a kubeconfig that lets kubectl reach the server");
  command.footer(
    "Examples:\n"
    "  eventctl kubeconfig -n shop >eventd.kubeconfig\n"
    "  sudo eventctl kubeconfig --admin >eventd.kubeconfig\n"
    "  export KUBECONFIG=$PWD/eventd.kubeconfig\n"
    "  kubectl create token shop >shop.token\n"
    "  eventctl kubeconfig --token-file shop.token >shop.kubeconfig");
  command.add_flag("--admin", x->is_admin,
                   "Use the administrator's token of a node on this machine");
  command
    .add_option("--data-dir", &x->data_dir,
                "Data directory of that node; default: EVENTD_DATA_DIR, "
                "./eventd-data or /var/lib/eventd")
    .needs("--admin");
  command.runs([&shared, x] { return print_kubeconfig(shared, *x); });
}

} // namespace eventd::eventctl
