// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/kube/listed_tokens.hpp"

#include <boost/json/serialize.hpp>

#include "actors/base/object/metadata.hpp"
#include "actors/base/text/token.hpp"
#include "actors/kind/rbac/token.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

/// Every node rebuilds its permissions for each new Token.
constexpr size_t listed_tokens_max = 1'000;
constexpr int64_t unlisted_token_ms_max = 3'601'000;
/// One request deletes at most so many expired Tokens.
constexpr size_t expired_tokens_max = 4;

/// Returns how many Tokens are left.
task<result<size_t>> drop_expired_tokens(bus& on, std::string space,
                                         int64_t now_ms) {
  actors::object_query query{&actors::token_kind, space, ""};
  EVENTD_CO_ASSIGN(auto found, co_await on.find_objects(query));
  size_t dropped = 0;
  for (const auto& token : found.objects) {
    auto document = actors::parse_document(token->document()).value();
    if (parse_rfc3339(actors::string_at(document, "spec.expiresAt")).value_or(0)
        > now_ms)
      continue;
    auto removal = creation_of(actors::token_kind, space, /*manifest=*/"");
    removal.verb = actors::object_verb::remove;
    removal.name = token->name();
    if (auto done = co_await on.change_object(removal);
        !done && done.error() != ec::not_found)
      co_return done.error();
    if (++dropped == expired_tokens_max)
      break;
  }
  co_return found.objects.size() - dropped;
}

} // namespace

result<bool> is_token_listed(size_t count, int64_t life_ms) {
  if (count < listed_tokens_max || life_ms <= unlisted_token_ms_max)
    return count < listed_tokens_max;
  return failure{
    ec::too_many,
    fmt::format("the namespace has {} Tokens already; delete some, "
                "or ask for an hour at most",
                count)};
}

task<result<std::optional<boost::json::object>>>
list_token(http_session& session, actors::object_ptr account,
           int64_t expires_ms) {
  namespace json = boost::json;
  constexpr size_t name_bytes_max = 200;
  using maybe_token = std::optional<json::object>;
  auto& on = session.bus();
  if (!session.shared().wiring.members.all_speak(actors::feature::v0_15))
    co_return maybe_token{};
  auto now_ms = session.shared().options.wall_ms();
  std::string space{account->namespace_name()};
  EVENTD_CO_ASSIGN(auto count, co_await drop_expired_tokens(on, space, now_ms));
  EVENTD_CO_ASSIGN(auto is_listed, is_token_listed(count, expires_ms - now_ms));
  if (!is_listed)
    co_return maybe_token{};
  auto manifest = actors::controlled_by(
    actors::parse_document(account->document()).value());
  auto prefix = account->name().substr(0, name_bytes_max);
  manifest["apiVersion"] = actors::token_kind.api_version();
  manifest["kind"] = actors::token_kind.name;
  manifest["metadata"].get_object()["name"]
    = fmt::format("{}-{}", prefix.substr(0, prefix.find('.')),
                  actors::new_token().substr(0, 10));
  manifest["spec"] = json::object{{"serviceAccount", account->name()},
                                  {"issuedTo", session.caller()->who().user},
                                  {"expiresAt", format_time(expires_ms)}};
  auto request
    = creation_of(actors::token_kind, space, json::serialize(manifest));
  EVENTD_CO_ASSIGN(auto stored, co_await on.change_object(request));
  co_return maybe_token{actors::parse_document(stored.body).value()};
}

} // namespace eventd::runtime
