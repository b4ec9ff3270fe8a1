// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/base/config/access_config.hpp"

#include "runtime/base/config/options.hpp"

namespace eventd::runtime {

void add_access_options(CLI::App& app, access_config& x) {
  app
    .add_flag("--tls", x.tls,
              "Enable TLS and client authentication; without --tls-cert, "
              "eventd generates a certificate")
    ->envname("EVENTD_TLS");
  add_setting(app, "--tls-cert", x.tls_cert,
              "PEM file with the server certificate");
  add_setting(app, "--tls-key", x.tls_key,
              "PEM file with the private key of --tls-cert");
  add_setting(app, "--client-ca", x.client_ca,
              "PEM file with the CAs that sign client certificates (mTLS)");
  add_setting(app, "--token-auth-file", x.token_file,
              "Static token file, with lines of token,user,id,\"groups\"");
  add_list_setting(app, "--oidc-issuer", x.oidc.issuers,
                   "Accept OIDC tokens from this issuer URL; may be repeated");
  add_list_setting(app, "--oidc-audience", x.oidc.audiences,
                   "Audience that OIDC tokens must have; may be repeated");
  add_setting(app, "--oidc-username-claim", x.oidc.username_claim,
              "OIDC claim that holds the user name");
  add_setting(app, "--oidc-groups-claim", x.oidc.groups_claim,
              "OIDC claim that holds the groups");
  add_setting(app, "--oidc-ca", x.oidc.ca,
              "PEM file with the CAs that sign the OIDC issuers' certificates");
  add_list_setting(app, "--allow-target", x.targets,
                   "Allow deliveries to this host, .DOMAIN or network; also "
                   "takes private, loopback, public or none; may be repeated");
  add_setting(app, "--audit-dir", x.audit_dir,
              "Directory of the audit log; default: DATA-DIR/audit");
}

result<void> check_access(access_config& x, bool is_local, bool is_behind_proxy,
                          bool insecure) {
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
                      "turns authentication off, so --token-auth-file, "
                      "--oidc-issuer and --client-ca would do nothing");
  if (!is_local && !insecure && !x.tls)
    return bad_option(
      "listen", "this is not a loopback address; add --tls, or --tls-cert and "
                "--tls-key, or turn authentication off with --insecure");
  x.checks_callers = !insecure && (x.tls || has_users);
  x.checks_accounts = !insecure && !x.checks_callers;
  x.checks_targets = (x.checks_callers && (!is_local || is_behind_proxy))
                     || !x.targets.empty();
  return {};
}

} // namespace eventd::runtime
