// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "tools/client/server_flags.hpp"

#include "runtime/config/kube_access.hpp"
#include "runtime/config/node_address.hpp"
#include "tools/client/credentials.hpp"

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

bool is_same_server(const std::string& one, const std::string& other) {
  auto x = parse_server(one);
  auto y = parse_server(other);
  return x && y && x->is_tls == y->is_tls && x->host == y->host
         && x->port == y->port && x->prefix == y->prefix;
}

/// Fills in missing flags from the environment. It ignores settings that are
/// meant for another server.
result<runtime::kube_context> use_environment(server_flags& flags) {
  auto server = environment("EVENTD_SERVER");
  set_if_empty(flags.url, server);
  if (server.empty() || is_same_server(server, flags.url)) {
    set_if_empty(flags.token_file, environment("EVENTD_TOKEN_FILE"));
    set_if_empty(flags.ca, environment("EVENTD_CA"));
  }
  auto found = runtime::find_eventd_context(environment("KUBECONFIG"));
  if (found
      && (flags.url.empty()
          || (*found && is_same_server((*found)->access.url, flags.url))))
    return *found;
  return runtime::kube_context{};
}

result<void> override_with(const server_flags& flags, actors::kube_access& x) {
  if (!is_same_server(flags.url, x.url) || !flags.ca.empty())
    x.trust.is_unchecked = false;
  if (!flags.token_file.empty()) {
    x.token_file = flags.token_file;
    x.trust.certificate.clear();
  }
  if (flags.ca.empty())
    return {};
  auto ca = read_credential("the CA file " + flags.ca, flags.ca);
  if (!ca)
    return ca.error();
  x.trust.ca = *ca;
  return {};
}

bool keeps_secrets(const url& x) {
  return x.is_tls || x.host == "localhost"
         || runtime::node_address{x.host}.is_loopback();
}

} // namespace

void add_server_flags(command to, server_flags& out) {
  // An unset shell variable must not silently select another identity.
  constexpr auto unnamed = "needs the name of a file";
  to.add_option(
    "--server", &out.url,
    "URL of eventd; default: EVENTD_SERVER, or http://127.0.0.1:8080");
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
  auto context = flags.kubeconfig.empty()
                   ? use_environment(flags)
                   : runtime::read_kube_context(flags.kubeconfig);
  if (!context)
    return context.error();
  auto& access = context->access;
  set_if_empty(flags.url, access.url);
  set_if_empty(flags.url, "http://127.0.0.1:8080");
  auto address = parse_server(flags.url);
  if (!address)
    return address.error();
  if (auto done = override_with(flags, access); !done)
    return done.error();
  auto identity = credentials::make(access, address->is_tls);
  if (!identity)
    return identity.error();
  if (!keeps_secrets(*address) && !(*identity)->token().empty())
    return failure{
      ec::invalid_config,
      "a token is not sent to " + address->origin()
        + ", because others on the network could read it; use https"};
  address->identity = *identity;
  auto has_password = flags.url.find('@') != std::string::npos;
  return chosen_server{*address, has_password ? address->base() : flags.url,
                       context->ns, access.trust.ca};
}

} // namespace eventd::tools
