// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/engines/draft.hpp"
#include "storage/model/ascii.hpp"

namespace eventd::actors::engines {

namespace {

/// Reads a boolean as Go does.
bool is_true_in(const entry_map& secret, std::string_view key) {
  auto text = ascii::lower(secret.word({key}));
  return text == "true" || text == "t" || text == "1";
}

result<void> read_login(const entry_map& secret, engine_access& made) {
  auto protocol = ascii::upper(secret.word({"protocol"}));
  auto user = secret.word({"user", "username"});
  // Older Secrets name no protocol.
  bool has_sasl = protocol.empty()
                    ? !secret.word({"user", "username", "password"}).empty()
                    : protocol.starts_with("SASL_");
  made.has_tls = protocol.empty()
                   ? is_true_in(secret, "tls.enabled")
                       || !secret.word({"ca.crt", "user.crt"}).empty()
                   : protocol.ends_with("SSL");
  if (protocol.empty() && !has_sasl && !made.has_tls
      && secret.word({"tls.enabled"}).empty())
    return secret.lacks("protocol");
  if (!protocol.empty() && protocol != "PLAINTEXT" && protocol != "SSL"
      && protocol != "SASL_PLAINTEXT" && protocol != "SASL_SSL")
    return invalid_config(
      "protocol in " + secret.title
      + " must be PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL");
  if (made.has_tls)
    made.ca = secret.first_of({"ca.crt"});
  if (made.has_tls && !is_true_in(secret, "user.skip")) {
    made.certificate = secret.first_of({"user.crt"});
    made.key = secret.first_of({"user.key"});
    if (made.certificate.empty() != made.key.empty())
      return secret.lacks(made.key.empty() ? "user.key" : "user.crt");
  }
  if (!has_sasl)
    return {};
  auto mechanism = read_sasl_mechanism(
    secret.word({"sasl.mechanism", "saslType", "sasltype"}));
  if (!mechanism)
    return invalid_config("sasl.mechanism in " + secret.title + ": "
                          + mechanism.error().detail);
  made.mechanism = *mechanism;
  made.user = user;
  made.password = secret.first_of({"password"});
  if (user.empty() || made.password.empty())
    return secret.lacks(user.empty() ? "user" : "password");
  return {};
}

/// Names only Knative's keys, because other programs may share the Secret.
void warn_of_login(topic_draft& draft, const entry_map& secret) {
  auto ignore = [&](std::initializer_list<const char*> keys, const char* why) {
    for (const auto* key : keys)
      if (!secret.word({key}).empty())
        draft.warn(std::string{key} + " in " + secret.title
                   + " has no effect: " + why);
  };
  const auto& access = draft.made.plan.access;
  if (!access.has_tls)
    ignore({"ca.crt", "user.crt"}, "its protocol has no SSL");
  if (access.user.empty())
    ignore({"user", "username", "sasl.mechanism"}, "its protocol has no SASL");
  ignore({"tokenProvider", "roleARN", "awsRegion",
          "sasl.login.callback.handler.class"},
         "eventd does not support OAUTHBEARER");
  ignore({"sasl.jaas.config"}, "eventd reads user and password");
}

} // namespace

void log_in_to_kafka(topic_draft& draft, std::string_view space,
                     std::string_view name) {
  if (name.empty())
    return;
  auto secret = find_secret(space, name, draft.in.find);
  if (!secret)
    draft.refuse(secret.error().detail);
  else if (auto ok = read_login(*secret, draft.made.plan.access); !ok)
    draft.refuse(ok.error().detail);
  else
    warn_of_login(draft, *secret);
}

} // namespace eventd::actors::engines
