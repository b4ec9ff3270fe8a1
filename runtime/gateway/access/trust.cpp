// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/trust.hpp"

#include "storage/model/try.hpp"

namespace eventd::runtime::access {

using actors::string_at, actors::strings_in;

namespace {

result<identity> own_identity(const json::object& claims, int64_t now_ms) {
  auto end = EVENTD_TRY(check_claims(claims, own_issuer, {own_issuer}, now_ms));
  auto made = identity_of(std::string{string_at(claims, "sub")},
                          strings_in(claims.if_contains("groups")));
  made.expires_ms = end;
  made.account_uid = string_at(claims, "uid");
  made.only_sink = string_at(claims, "sink");
  return made;
}

result<identity> oidc_identity(const json::object& claims,
                               const std::string& issuer,
                               const oidc_config& rules, int64_t now_ms) {
  auto end = EVENTD_TRY(check_claims(claims, issuer, rules.audiences, now_ms));
  const auto* name = claims.if_contains(rules.username_claim);
  if (!name || !name->is_string() || name->get_string().empty())
    return unknown_caller("the token has no user in " + rules.username_claim);
  if (const auto* verified = claims.if_contains("email_verified");
      rules.username_claim == "email" && verified && *verified != true)
    return unknown_caller("the token's email is not verified");
  auto groups = strings_in(claims.if_contains(rules.groups_claim));
  for (auto& group : groups)
    group.insert(0, issuer + '#');
  auto made = identity_of(issuer + '#' + strings_in(name)[0], groups);
  made.expires_ms = end;
  return made;
}

const token_key* key_of_eventd(const trust& x, const std::string& id) {
  for (const auto* key : {&x.own_key, &x.local_key})
    if (*key && (*key)->id() == id)
      return &**key;
  for (const auto& [name, key] : x.node_keys)
    if (key.id() == id)
      return &key;
  return nullptr;
}

/// Chooses keys by their id alone, because no claim can be trusted before the
/// signature is verified. Several issuers may use the same id.
result<identity> verified_identity(const trust& x, const signed_token& token,
                                   int64_t now_ms) {
  if (const auto* key = key_of_eventd(x, token.key_id)) {
    auto claims = key->verify(token);
    auto made = claims ? own_identity(*claims, now_ms) : claims.error();
    if (made)
      made->is_local = x.local_key && key == &*x.local_key;
    return made;
  }
  failure why{ec::unauthorized, "the token's key is not known",
              because{unknown_key}};
  for (const auto& [issuer, keys] : x.issuer_keys)
    for (const auto& key : keys) {
      if (key.id() != token.key_id
          && !(token.key_id.empty() && keys.size() == 1))
        continue;
      if (auto claims = key.verify(token)) {
        auto made = oidc_identity(*claims, issuer, x.oidc, now_ms);
        if (made || string_at(*claims, "iss") == issuer)
          return made;
        why = made.error();
      } else if (why.reason == unknown_key) {
        why.detail = claims.error().detail; // A new key may have this id now.
      }
    }
  return why;
}

} // namespace

result<identity_ptr> trust::identify(std::string_view token,
                                     int64_t now_ms) const {
  if (token.size() > token_bytes_max)
    return unknown_caller("the token is larger than 64 KiB");
  if (auto found = tokens.find(digest_of(token)); found != tokens.end())
    return found->second;
  auto read = read_token(token);
  auto who
    = EVENTD_TRY(read ? verified_identity(*this, *read, now_ms) : read.error());
  return std::make_shared<const identity>(std::move(who));
}

json::object claims_of(const identity& who) {
  json::object made{{"iss", own_issuer},
                    {"aud", json::array(1, own_issuer)},
                    {"sub", who.user},
                    {"exp", (who.expires_ms + 999) / 1'000}};
  if (who.is_master())
    made["groups"] = json::array(1, json::string{masters_group});
  if (!who.account_uid.empty())
    made["uid"] = who.account_uid;
  if (!who.only_sink.empty())
    made["sink"] = who.only_sink;
  return made;
}

} // namespace eventd::runtime::access
