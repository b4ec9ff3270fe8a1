// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Answers who a caller is and what it may do, and issues tokens for
// ServiceAccounts.

#include <boost/json/serialize.hpp>

#include "actors/kind/core/core.hpp"
#include "actors/objects/registry/registry.hpp"
#include "runtime/base/net/url.hpp"
#include "runtime/gateway/access/token_secret.hpp"
#include "runtime/gateway/kube/listed_tokens.hpp"
#include "runtime/gateway/kube/object_answers.hpp"
#include "runtime/gateway/kube/routes.hpp"
#include "runtime/gateway/kube_api/protobuf.hpp"
#include "runtime/gateway/kube_api/reviews.hpp"
#include "storage/model/calendar.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

namespace json = boost::json;

constexpr int64_t token_s_default = 3'600;

json::object access_status(const access::caller& caller,
                           const json::object& spec) {
  if (!caller.is_checked())
    return {{"allowed", true}, {"reason", "this eventd has no authentication"}};
  const auto* asked = &actors::object_at(spec, "resourceAttributes");
  if (asked->empty())
    asked = &actors::object_at(spec, "nonResourceAttributes");
  auto at = [&](const char* key) { return actors::string_at(*asked, key); };
  return {{"allowed", caller.may({at("verb"), at("group"), at("resource"),
                                  at("subresource"), at("namespace"),
                                  at("name"), at("path")})}};
}

json::object rules_status(const access::caller& caller,
                          const json::object& spec) {
  auto rules = caller.is_checked()
                 ? caller.rights().rules_of(
                     caller.who(), actors::string_at(spec, "namespace"))
                 : access::built_in_roles().at("cluster-admin");
  json::array objects;
  json::array paths;
  for (const auto& x : rules)
    (x.resources.empty() ? paths : objects).push_back(x.to_json());
  return {{"resourceRules", objects},
          {"nonResourceRules", paths},
          {"incomplete", false}};
}

json::object user_status(const access::identity& who) {
  json::object user{
    {"username", who.user},
    {"groups", json::array(who.groups.begin(), who.groups.end())}};
  return {{"userInfo", user}};
}

task<result<json::object>> issue_token(http_session& session,
                                       actors::object_ptr account,
                                       const json::object& spec) {
  EVENTD_CO_ASSIGN(auto key, co_await await_signing_key(session));
  auto now_ms = session.shared().authority.options.wall_ms();
  std::optional<failure> problem;
  actors::strict_reader in{spec, "spec", problem};
  auto seconds = in.integer("expirationSeconds").value_or(token_s_default);
  if (seconds < 1 || seconds > access::token_s_max)
    in.refuse("expirationSeconds", "must be from a second to ten years");
  if (in.any("boundObjectRef"))
    in.refuse("boundObjectRef", "is not supported");
  auto audiences = actors::strings_in(in.any("audiences"));
  in.done();
  if (problem)
    co_return *problem;
  access::identity who{
    access::account_user(account->namespace_name(), account->name()),
    {},
    ((now_ms + 999) / 1'000 + seconds) * 1'000};
  EVENTD_CO_ASSIGN(auto listed,
                   co_await list_token(session, account, who.expires_ms));
  who.account_uid = listed
                      ? access::uid_of_listed_token(*listed)
                      : std::string{actors::string_at(
                          actors::parse_document(account->document()).value(),
                          "metadata.uid")};
  auto claims = access::claims_of(who);
  claims["iat"] = now_ms / 1'000;
  if (!audiences.empty())
    claims["aud"] = json::array(audiences.begin(), audiences.end());
  json::object status{{"expirationTimestamp", format_time(who.expires_ms)}};
  if (listed)
    claims["jti"] = status["name"]
      = actors::string_at(*listed, "metadata.name");
  status["token"] = key.sign(claims);
  co_return status;
}

/// The path is /api/v1/namespaces/NAMESPACE/serviceaccounts/NAME/token.
access::action token_action(std::string_view path) {
  auto rest = path.substr(0, path.rfind('/'));
  rest.remove_prefix(std::string_view{"/api/v1/namespaces/"}.size());
  return {"create",
          "",
          "serviceaccounts",
          "token",
          rest.substr(0, rest.find('/')),
          rest.substr(rest.rfind('/') + 1),
          path};
}

task<result<json::object>> token_status(http_session& session,
                                        const json::object& spec) {
  auto& caller = *session.caller();
  if (!caller.is_checked())
    co_return failure{ec::method_not_allowed,
                      "this eventd has no authentication, so it needs no "
                      "token; start it with --tls"};
  auto what = token_action(session.request().path);
  EVENTD_CO_TRY(caller.check(what));
  EVENTD_CO_TRY(session.admit_change());
  actors::object_query query{&actors::service_account_kind,
                             std::string{what.namespace_name},
                             std::string{what.name}};
  EVENTD_CO_ASSIGN(auto found, co_await session.bus().find_objects(query));
  if (found.objects.empty())
    co_return failure{ec::not_found,
                      "serviceaccounts \"" + query.name + "\" not found"};
  auto made = co_await issue_token(session, found.objects[0], spec);
  if (made)
    caller.note_change(what, 201, actors::string_at(*made, "name"));
  co_return made;
}

/// The answer repeats the question, with a status.
task<result<json::object>> answer_review(http_session& session,
                                         const review& what) {
  EVENTD_CO_ASSIGN(auto body,
                   co_await session.read_body(limits::manifest_bytes_max));
  result<json::object> made;
  if (session.header("content-type").starts_with(protobuf_media_type))
    made = decode_protobuf(body);
  else if (!body.empty())
    made = actors::parse_document(body);
  if (!made)
    co_return made;
  auto spec = actors::object_at(*made, "spec");
  auto& x = *made;
  x["apiVersion"] = what.api_version;
  x["kind"] = what.kind;
  switch (what.topic) {
  case review_topic::access:
    x["status"] = access_status(*session.caller(), spec);
    break;
  case review_topic::rules:
    x["status"] = rules_status(*session.caller(), spec);
    break;
  case review_topic::user:
    x["status"] = user_status(session.caller()->who());
    break;
  case review_topic::token:
    EVENTD_CO_ASSIGN(auto status, co_await token_status(session, spec));
    x["status"] = status;
  }
  co_return made;
}

task<> handle_review(http_session& session, const review& what) {
  if (session.method() != "POST") {
    failure why{ec::method_not_allowed,
                std::string{session.method()} + " is not allowed here"};
    co_return co_await session.fail(why, 0, "Allow: POST\r\n");
  }
  auto answer = co_await answer_review(session, what);
  if (!answer)
    co_return co_await session.fail(answer.error());
  co_await session.answer_json(json::serialize(*answer), 201);
}

} // namespace

task<> handle_no_object(http_session& session) {
  if (const auto* what = find_review(session.request().path))
    co_return co_await handle_review(session, *what);
  if (!percent_decoded(session.request().path))
    co_return co_await session.fail(
      {ec::invalid_request,
       "the path has a percent sign without two hex digits"});
  for (std::string_view end : {"/exec", "/attach", "/portforward"})
    if (session.request().path.ends_with(end)) {
      failure why{
        ec::not_found,
        "eventd does not support exec, attach or port-forward; read the "
        "Pod's log"};
      co_return co_await session.fail(why);
    }
  auto why = "'" + std::string{session.request().path}
             + "' is not a path of the resource API: "
               "/apis/{group}/{version}/namespaces/{namespace}/{plural}"
               "[/{name}[/status]]; the kinds are: ";
  for (const auto* kind : actors::kinds())
    why += (kind == actors::kinds().front() ? "" : ", ") + kind->api_version()
           + '/' + std::string{kind->plural};
  co_await session.fail({ec::not_found, std::move(why)});
}

} // namespace eventd::runtime
