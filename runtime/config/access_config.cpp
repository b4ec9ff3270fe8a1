// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/config/access_config.hpp"

#include "runtime/config/options.hpp"

namespace eventd::runtime {

void add_access_options(CLI::App& app, access_config& x) {
  app
    .add_flag("--tls", x.tls,
              "Speak TLS and check callers; without --tls-cert, eventd makes a "
              "certificate")
    ->envname("EVENTD_TLS");
  add_setting(app, "--tls-cert", x.tls_cert,
              "PEM file with the certificate for clients");
  add_setting(app, "--tls-key", x.tls_key, "PEM file with its key");
  add_setting(
    app, "--client-ca", x.client_ca,
    "PEM file with the authorities that sign the certificates of users");
  add_setting(app, "--token-auth-file", x.token_file,
              "Lines of token,user,id,\"groups\"");
  add_list_setting(app, "--oidc-issuer", x.oidc.issuers,
                   "Accept tokens of this URL; may be repeated");
  add_list_setting(app, "--oidc-audience", x.oidc.audiences,
                   "Those tokens must be for this audience; may be repeated");
  add_setting(app, "--oidc-username-claim", x.oidc.username_claim,
              "Claim with the user");
  add_setting(app, "--oidc-groups-claim", x.oidc.groups_claim,
              "Claim with the groups");
  add_setting(
    app, "--oidc-ca", x.oidc.ca,
    "PEM file with the authorities that sign the issuers' certificates");
  add_list_setting(
    app, "--allow-target", x.targets,
    "Deliveries may go to this host, .DOMAIN or network, or to private, "
    "loopback, public, none; may be repeated");
  add_setting(app, "--audit-dir", x.audit_dir,
              "Where the audit log is kept [DATA-DIR/audit]");
}

result<void> check_access(access_config& x, bool is_local, bool insecure) {
  if (x.tls_cert.empty() != x.tls_key.empty())
    return bad_option("tls-cert", "must be set together with --tls-key");
  x.tls = x.tls || !x.tls_cert.empty();
  if (!x.client_ca.empty() && !x.tls)
    return bad_option("client-ca", "needs --tls or --tls-cert");
  if (x.oidc.issuers.empty() != x.oidc.audiences.empty())
    return bad_option("oidc-issuer",
                      "must be set together with --oidc-audience");
  if (x.oidc.issuers.size() > issuers_max)
    return bad_option("oidc-issuer",
                      "more than " + std::to_string(issuers_max) + " of them");
  auto has_users
    = !x.token_file.empty() || !x.oidc.issuers.empty() || !x.client_ca.empty();
  if (insecure && has_users)
    return bad_option("insecure",
                      "lets everybody in, so --token-auth-file, "
                      "--oidc-issuer and --client-ca would do nothing");
  if (!is_local && !insecure && !x.tls)
    return bad_option(
      "listen", "this is not a loopback address; add --tls, or --tls-cert "
                "and --tls-key, or let everybody in with --insecure");
  x.checks_callers = !insecure && (x.tls || has_users);
  x.checks_targets = (!is_local && !insecure) || !x.targets.empty();
  return {};
}

} // namespace eventd::runtime
