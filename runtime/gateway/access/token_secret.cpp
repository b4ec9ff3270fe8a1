// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/token_secret.hpp"

#include "actors/base/object/metadata.hpp"
#include "actors/base/text/token.hpp"
#include "runtime/gateway/access/trust.hpp"
#include "storage/model/base64.hpp"

namespace eventd::runtime::access {

using actors::string_at;

namespace {

bool is_token_secret(const json::object& secret) {
  return string_at(secret, "type") == "kubernetes.io/service-account-token";
}

std::string token_in_secret(const json::object& secret) {
  return from_base64(string_at(secret, "data.token")).value_or("");
}

} // namespace

std::string account_to_fill(const json::object& secret) {
  if (!is_token_secret(secret) || !string_at(secret, "data.token").empty()
      || !string_at(secret, "stringData.token").empty())
    return {};
  return actors::annotation_of(secret, "kubernetes.io/service-account.name");
}

std::string uid_in_secret(const json::object& secret) {
  if (!is_token_secret(secret))
    return {};
  auto text = token_in_secret(secret);
  auto token = read_token(text);
  auto claims = token ? actors::parse_document(token->payload) : token.error();
  if (!claims || string_at(*claims, "iss") != own_issuer)
    return {};
  std::string uid{string_at(*claims, "uid")};
  return uid.find('/') == uid.npos ? "" : uid;
}

std::string uid_of_listed_token(const json::object& token) {
  return std::string{string_at(actors::controller_of(token), "uid")} + '#'
         + std::string{string_at(token, "metadata.uid")};
}

std::string token_for_secret(const token_key& key,
                             const actors::stored_object& account,
                             const actors::stored_object* current,
                             int64_t now_ms) {
  auto document = actors::parse_document(account.document()).value();
  auto prefix = std::string{string_at(document, "metadata.uid")} + '/';
  if (current)
    if (auto secret = actors::parse_document(current->document());
        secret && uid_in_secret(*secret).starts_with(prefix))
      return token_in_secret(*secret);
  identity who{account_user(account.namespace_name(), account.name()),
               {},
               now_ms + token_s_max * 1'000};
  // An older node would not notice when the Secret is deleted. It knows no
  // account with such a uid, so it refuses the token.
  who.account_uid = prefix + actors::new_token();
  return key.sign(claims_of(who));
}

void fill_secret(json::object& secret, std::string_view token,
                 std::string_view namespace_name, std::string_view ca) {
  if (auto* plain = secret.if_contains("stringData");
      plain && plain->is_object())
    plain->get_object().erase("token");
  auto& data = secret["data"];
  auto* entries = data.is_null() ? &data.emplace_object() : data.if_object();
  if (!entries)
    return; // The store will report what is wrong.
  (*entries)["token"] = to_base64(token);
  entries->emplace("namespace", to_base64(namespace_name));
  if (!ca.empty())
    entries->emplace("ca.crt", to_base64(ca));
}

} // namespace eventd::runtime::access
