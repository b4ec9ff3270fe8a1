// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/client/server_flags.hpp"

#include <algorithm>
#include <iostream>
#include <utility>
#include <vector>

#include "runtime/base/config/kube_access.hpp"
#include "runtime/base/config/node_address.hpp"
#include "storage/model/try.hpp"
#include "tools/client/credentials.hpp"
#include "tools/client/node_list.hpp"

namespace eventd::tools {

namespace {

void set_if_empty(std::string& x, const std::string& value) {
  if (x.empty())
    x = value;
}

result<url> parse_server(const std::string& text) {
  auto made = parse_url(text);
  if (made) {
    auto path = made->target.substr(0, made->target.find('?'));
    made->prefix = path.erase(path.find_last_not_of('/') + 1);
  }
  return made;
}

/// Whether the comma between two texts is in the password or path of one URL.
bool is_one_url(const std::string& before, const std::string& after) {
  auto scheme = before.find("://");
  auto rest = after.substr(0, after.find("://"));
  if (scheme == before.npos || (rest != after && rest.find(',') == rest.npos))
    return false;
  return before.find('/', scheme + 3) < before.size() - 1
         || rest.find('@') != rest.npos;
}

/// Returns the URLs in a value of --server: at least one.
std::vector<std::string> split_servers(std::string text) {
  std::vector<std::string> out;
  for (size_t at = 0; (at = text.find(',', at)) != text.npos;) {
    auto one = text.substr(0, at++);
    if (is_one_url(one, text.substr(at)))
      continue;
    if (!one.empty())
      out.push_back(one);
    text.erase(0, text.find_first_not_of(' ', std::exchange(at, 0)));
  }
  if (!text.empty() || out.empty())
    out.push_back(text);
  return out;
}

bool is_among(const std::string& server, const std::string& list) {
  auto x = parse_server(server);
  return x && std::ranges::any_of(split_servers(list), [&x](const auto& text) {
           auto y = parse_server(text);
           return y && x->is_tls == y->is_tls && x->host == y->host
                  && x->port == y->port && x->prefix == y->prefix;
         });
}

bool are_among(const std::string& servers, const std::string& list) {
  return std::ranges::all_of(split_servers(servers), [&list](const auto& x) {
    return is_among(x, list);
  });
}

/// Fills in missing flags from the environment. It ignores settings that are
/// meant for another server.
result<runtime::kube_context> use_environment(server_flags& flags) {
  auto server = environment("EVENTD_SERVER");
  set_if_empty(flags.url, server);
  if (server.empty() || are_among(flags.url, server)) {
    set_if_empty(flags.token_file, environment("EVENTD_TOKEN_FILE"));
    set_if_empty(flags.ca, environment("EVENTD_CA"));
  }
  auto found = runtime::find_eventd_context(environment("KUBECONFIG"));
  if (found
      && (flags.url.empty()
          || (*found && are_among(flags.url, (*found)->access.url))))
    return *found;
  return runtime::kube_context{};
}

result<void> override_with(const server_flags& flags, actors::kube_access& x) {
  if (!are_among(flags.url, x.url) || !flags.ca.empty())
    x.trust.is_unchecked = false;
  if (!flags.token_file.empty()) {
    x.token_file = flags.token_file;
    x.trust.certificate.clear();
  }
  if (flags.ca.empty())
    return {};
  auto ca = EVENTD_TRY(read_credential("the CA file " + flags.ca, flags.ca));
  x.trust.ca = ca;
  return {};
}

bool keeps_secrets(const url& x) {
  return x.is_tls || x.host == "localhost"
         || runtime::node_address{x.host}.is_loopback();
}

} // namespace

void add_server_flags(command program, server_flags& out) {
  auto to = program.section("Server");
  // An unset shell variable must not silently select another identity.
  constexpr auto unnamed = "needs the name of a file";
  to.add_option("--server", &out.url,
                "URL of eventd, or a comma-separated list of node URLs; "
                "default: EVENTD_SERVER, or http://127.0.0.1:8080")
    .joined();
  to.add_option("--kubeconfig", &out.kubeconfig,
                "Kubeconfig with the server and user; default: KUBECONFIG, if "
                "eventctl wrote that file")
    .not_empty(unnamed);
  to.add_option("--token-file", &out.token_file,
                "File with your token; default: EVENTD_TOKEN_FILE")
    .not_empty(unnamed);
  to.add_option(
    "--ca", &out.ca,
    "File with the CA certificate of the server; default: EVENTD_CA");
}

result<chosen_server> choose_server(server_flags flags) {
  auto context = EVENTD_TRY(flags.kubeconfig.empty()
                              ? use_environment(flags)
                              : runtime::read_kube_context(flags.kubeconfig));
  auto& access = context.access;
  set_if_empty(flags.url, access.url);
  set_if_empty(flags.url, "http://127.0.0.1:8080");
  std::vector<url> nodes;
  std::string name;
  for (const auto& text : split_servers(flags.url)) {
    auto node = EVENTD_TRY(parse_server(text));
    auto has_password = text.find('@') != std::string::npos;
    name += (name.empty() ? "" : ",") + (has_password ? node.base() : text);
    if (!basic_login_in(text).empty())
      std::cerr << "warning: the user and password in the URL of "
                << node.origin() << " are not sent; use --token-file\n";
    nodes.push_back(node);
  }
  EVENTD_TRY(override_with(flags, access));
  auto identity = EVENTD_TRY(
    credentials::make(access, std::ranges::any_of(nodes, &url::is_tls)));
  for (auto& node : nodes) {
    if (!keeps_secrets(node) && !identity->token().empty())
      return failure{
        ec::invalid_config,
        "a token is not sent to " + node.origin()
          + ", because others on the network could read it; use https"};
    node.identity = identity;
  }
  auto address = nodes.front();
  if (nodes.size() > 1)
    address.nodes = std::make_shared<node_list>(std::move(nodes));
  return chosen_server{address, name, context.ns, access.trust.ca};
}

bool share_a_node(const std::string& one, const std::string& other) {
  return std::ranges::any_of(
    split_servers(one), [&other](const auto& x) { return is_among(x, other); });
}

} // namespace eventd::tools
