// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/config/access_config.hpp"

#include <CLI/CLI.hpp>

namespace eventd::runtime {

void add_access_options(CLI::App& app, access_config& x) {
  auto add = [&](const std::string& name, auto& value, const char* help) {
    std::string variable = "EVENTD_";
    for (auto c : name)
      variable += c == '-' ? '_' : static_cast<char>(std::toupper(c));
    return app.add_option("--" + name, value, help)->envname(variable);
  };
  auto add_list = [&](const std::string& name, auto& value, const char* help) {
    add(name, value, help)->delimiter(',')->allow_extra_args(false);
  };
  app
    .add_flag("--tls", x.tls,
              "Speak TLS and check callers; without --tls-cert, eventd makes a "
              "certificate")
    ->envname("EVENTD_TLS");
  add("tls-cert", x.tls_cert, "PEM file with the certificate for clients");
  add("tls-key", x.tls_key, "PEM file with its key");
  add("client-ca", x.client_ca, "PEM file: who signs certificates of users");
  add("token-auth-file", x.token_file, "Lines of token,user,id,\"groups\"");
  add_list("oidc-issuer", x.oidc.issuers,
           "Accept tokens of this URL; may be repeated");
  add_list("oidc-audience", x.oidc.audiences,
           "Those tokens must be for this audience; may be repeated");
  add("oidc-username-claim", x.oidc.username_claim, "Claim with the user")
    ->capture_default_str();
  add("oidc-groups-claim", x.oidc.groups_claim, "Claim with the groups")
    ->capture_default_str();
  add("oidc-ca", x.oidc.ca, "PEM file: who signs the issuers' certificates");
  add_list("allow-target", x.targets,
           "Deliveries may go to this host, .DOMAIN or network, or to private, "
           "loopback, public, none; may be repeated");
  add("audit-dir", x.audit_dir, "Where the audit log is kept [DATA-DIR/audit]");
}

result<void> check_access(access_config& x, bool is_local, bool insecure) {
  auto refuse = [](const std::string& flag, const std::string& why) {
    return failure{ec::invalid_config, "--" + flag + ": " + why, flag};
  };
  if (x.tls_cert.empty() != x.tls_key.empty())
    return refuse("tls-cert", "must be set together with --tls-key");
  x.tls = x.tls || !x.tls_cert.empty();
  if (!x.client_ca.empty() && !x.tls)
    return refuse("client-ca", "needs --tls or --tls-cert");
  if (x.oidc.issuers.empty() != x.oidc.audiences.empty())
    return refuse("oidc-issuer", "must be set together with --oidc-audience");
  if (x.oidc.issuers.size() > issuers_max)
    return refuse("oidc-issuer",
                  "more than " + std::to_string(issuers_max) + " of them");
  auto has_users
    = !x.token_file.empty() || !x.oidc.issuers.empty() || !x.client_ca.empty();
  if (insecure && has_users)
    return refuse("insecure", "lets everybody in, so --token-auth-file, "
                              "--oidc-issuer and --client-ca would do nothing");
  if (!is_local && !insecure && !x.tls)
    return refuse("listen",
                  "this is not a loopback address; add --tls, or --tls-cert "
                  "and --tls-key, or let everybody in with --insecure");
  x.checks_callers = !insecure && (x.tls || has_users);
  x.checks_targets = (!is_local && !insecure) || !x.targets.empty();
  return {};
}

} // namespace eventd::runtime
