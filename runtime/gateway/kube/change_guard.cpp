// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Checks the rights that depend on the result of a change.

#include <boost/json/serialize.hpp>

#include "actors/base/protocol/workloads.hpp"
#include "actors/kind/core/core.hpp"
#include "actors/kind/messaging/channel.hpp"
#include "actors/kind/rbac/rbac.hpp"
#include "actors/objects/store/edit_wanted.hpp"
#include "actors/source/kinds.hpp"
#include "runtime/gateway/access/audited_changes.hpp"
#include "runtime/gateway/access/route_rights.hpp"
#include "runtime/gateway/access/secret_uses.hpp"
#include "runtime/gateway/access/token_secret.hpp"
#include "runtime/gateway/kube/object_answers.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

/// How often a change is checked if others keep changing the object.
constexpr int guarded_tries_max = 8;

bool is_served_here(http_session& session, std::string_view url) {
  const auto& hosts = session.shared().wiring.router.hosts;
  return hosts && hosts->find_url(url, session.request().namespace_name);
}

/// This only gives an early error. Each connection is checked again when it is
/// made. The parser has bounded the depth of the document.
result<void> check_urls(http_session& session, const boost::json::value& x) {
  if (const auto* list = x.if_array())
    for (const auto& item : *list)
      EVENTD_TRY(check_urls(session, item));
  if (!x.is_object())
    return {};
  for (const auto& [key, value] : x.get_object()) {
    if (value.is_string() && is_served_here(session, value.get_string()))
      continue;
    result<void> ok;
    if (value.is_string()
        && (key == "uri" || key == "dnsName" || key == "githubAPIURL"
            || key == "eventd.dev/url"))
      ok = session.check_target(value.get_string());
    else if (key != "data" && key != "stringData" && key != "status")
      ok = check_urls(session, value);
    if (!ok)
      return ok;
  }
  return {};
}

access::action creation_by(const http_session& session) {
  auto what = session.action();
  what.verb = "create";
  return what;
}

access::action reading_secret(const http_session& session,
                              std::string_view name) {
  return {"get", "", "secrets", "", session.request().namespace_name, name};
}

access::action creating_token(const http_session& session,
                              std::string_view account) {
  return {
    "create", "", "serviceaccounts", "token", session.request().namespace_name,
    account};
}

/// A topic belongs to no namespace, so only a ClusterRoleBinding gives this.
access::action adopting_topics() {
  return {"adopt", "eventd.dev", "topics", "", "", ""};
}

/// Whether the caller may create ContainerSources here, of today or of 2019.
bool may_start_programs(const http_session& session) {
  auto may_create = [&](const actors::resource_kind& kind) {
    return session.caller()->may({"create", kind.group, kind.plural, "",
                                  session.request().namespace_name});
  };
  return may_create(actors::container_source_kind)
         || may_create(actors::old_container_source_kind);
}

/// Whether the author chooses both a Secret and the server that gets it.
bool sends_secrets(const actors::resource_kind& kind) {
  return kind.read_subscription || &kind == &actors::kafka_sink_kind
         || &kind == &actors::rabbitmq_sink_kind;
}

/// Returns the name of the Secret that a sink logs in with, or an empty text.
std::string login_of_sink(const actors::resource_kind& kind,
                          const boost::json::object& sink) {
  if (&kind == &actors::kafka_sink_kind)
    return std::string{actors::string_at(sink, "spec.auth.secret.ref.name")};
  const auto& cluster
    = actors::object_at(sink, "spec.rabbitmqClusterReference");
  if (auto name = actors::string_at(cluster, "connectionSecret.name");
      !name.empty())
    return std::string{name};
  return std::string{actors::string_at(cluster, "name")} + "-default-user";
}

bool needs_preview(http_session& session, const actors::object_request& x) {
  const auto& caller = *session.caller();
  const auto& kind = *session.request().kind;
  if (x.verb == actors::object_verb::remove)
    return false;
  if (session.is_from_stranger())
    return true;
  if (!caller.is_checked() || caller.who().is_master())
    return false;
  return kind.group == actors::role_kind.group
         || access::may_lack_route_rights(caller, kind, x.namespace_name)
         || (&kind == &actors::secret_kind
             && !caller.may(creating_token(session, "")))
         || (actors::has_manifest(x) && !caller.may(creation_by(session)))
         || (sends_secrets(kind) && x.subresource.empty()
             && !caller.may(reading_secret(session, "")));
}

result<void> check_preview(http_session& session,
                           const actors::object_response& x) {
  auto& caller = *session.caller();
  const auto& kind = *session.request().kind;
  auto document = EVENTD_TRY(actors::parse_document(x.body));
  EVENTD_TRY(x.created ? caller.check(creation_by(session)) : result<void>{});
  if (kind.group == actors::role_kind.group)
    if (auto why
        = caller.rights().problem_of_grant(caller.who(), kind, document);
        !why.empty())
      return caller.refuse(session.action(), {ec::forbidden, why});
  if (!sends_secrets(kind) || !session.request().subresource.empty())
    return {};
  if (!kind.read_subscription) {
    auto name = login_of_sink(kind, document);
    return name.empty() ? result<void>{}
                        : caller.check(reading_secret(session, name));
  }
  auto manifest = EVENTD_TRY(kind.read_subscription(document));
  const auto& secrets = manifest.spec.secrets;
  for (const auto& name : {secrets.token, secrets.signing, secrets.headers})
    if (!name.empty())
      EVENTD_TRY(caller.check(reading_secret(session, name)));
  return {};
}

/// Returns an object of the request's namespace, or null.
task<result<actors::object_ptr>> find_beside(http_session& session,
                                             const actors::resource_kind& kind,
                                             std::string name) {
  if (name.empty())
    co_return actors::object_ptr{};
  actors::object_query what{
    &kind,
    kind.is_namespaced ? std::string{session.request().namespace_name} : "",
    std::move(name)};
  EVENTD_CO_ASSIGN(auto found, co_await session.bus().find_objects(what));
  co_return found.objects.empty() ? actors::object_ptr{} : found.objects[0];
}

/// A token is valid while a Secret holds it. So whoever puts it into another
/// Secret could undo its revocation, and needs the right to create it.
task<result<void>> check_copied_token(http_session& session,
                                      std::string preview,
                                      actors::object_ptr current) {
  auto uid_in = [](const std::string& text) {
    auto secret = actors::parse_document(text);
    return secret ? access::uid_in_secret(*secret) : std::string{};
  };
  auto uid = uid_in(preview);
  if (uid.empty() || (current && uid == uid_in(current->document())))
    co_return result<void>{};
  auto secret = actors::parse_document(preview).value();
  secret.erase("data");
  auto name = access::account_to_fill(secret);
  EVENTD_CO_ASSIGN(
    auto account,
    co_await find_beside(session, actors::service_account_kind, name));
  // The right for the named account covers only that account's own tokens.
  if (!account
      || uid.substr(0, uid.find('/'))
           != actors::string_at(
             actors::parse_document(account->document()).value(),
             "metadata.uid"))
    name.clear();
  co_return session.caller()->check(creating_token(session, name));
}

/// Checks the result of a dry run, and then changes the same version of the
/// object. Otherwise two patches could together do what neither may do alone.
task<result<actors::object_response>>
change_after_preview(http_session& session, actors::object_request change) {
  actors::object_ptr current;
  if (change.verb != actors::object_verb::create) {
    EVENTD_CO_ASSIGN(
      auto found,
      co_await find_beside(session, *session.request().kind, change.name));
    current = found;
    change.version_wanted = std::to_string(current ? current->version : 0);
  }
  auto is_dry = std::exchange(change.dry_run, true);
  auto preview = co_await session.bus().change_object(change);
  EVENTD_CO_TRY(preview);
  if (session.is_from_stranger()) {
    EVENTD_CO_TRY(check_secret_use(session, preview->body));
    if (current) {
      EVENTD_CO_TRY(check_secret_use(session, current->document()));
    }
  } else {
    EVENTD_CO_TRY(check_preview(session, *preview));
  }
  EVENTD_CO_TRY(access::check_routes(*session.caller(), *session.request().kind,
                                     preview->body, current.get()));
  if (session.request().kind == &actors::secret_kind) {
    EVENTD_CO_TRY(co_await check_copied_token(session, preview->body, current));
  }
  if (is_dry)
    co_return preview;
  change.dry_run = false;
  co_return co_await session.bus().change_object(change);
}

/// An object takes the Secrets with it that it contains or owns.
task<result<void>> check_removal_by_stranger(http_session& session,
                                             std::string name) {
  const auto& kind = *session.request().kind;
  if (&kind != &actors::namespace_kind) {
    EVENTD_CO_ASSIGN(auto object, co_await find_beside(session, kind, name));
    co_return object ? check_secret_use(session, object->document())
                     : result<void>{};
  }
  for (const auto* inside : {&actors::secret_kind, &actors::config_map_kind}) {
    actors::object_query what{inside, name, ""};
    EVENTD_CO_ASSIGN(auto found, co_await session.bus().find_objects(what));
    if (!found.objects.empty())
      co_return session.check_account(
        "delete a namespace that has Secrets or ConfigMaps");
  }
  co_return result<void>{};
}

task<result<actors::object_response>>
change_checked(http_session& session, const actors::object_request& change) {
  if (change.verb == actors::object_verb::remove
      && session.is_from_stranger()) {
    EVENTD_CO_TRY(co_await check_removal_by_stranger(session, change.name));
  }
  if (!needs_preview(session, change))
    co_return co_await session.bus().change_object(change);
  for (int tries = 1;; ++tries) {
    auto done = co_await change_after_preview(session, change);
    if (done || done.error() != ec::conflict || tries == guarded_tries_max)
      co_return done;
  }
}

/// Puts a token into the manifest of a Secret.
/// @param what the creation of that token
/// @returns why the Secret gets no token, or an empty text if it has got one
task<result<std::string>> add_token_to(boost::json::object& secret,
                                       http_session& session,
                                       const access::action& what) {
  auto& node = session.shared().authority;
  const auto& caller = *session.caller();
  if (!caller.is_checked())
    co_return std::string{"this eventd has no authentication"};
  if (!caller.may(what))
    co_return access::cannot(caller.who(), what);
  std::string name{what.name};
  EVENTD_CO_ASSIGN(
    auto account,
    co_await find_beside(session, actors::service_account_kind, name));
  if (!account)
    co_return "create the ServiceAccount '" + name + "' before the Secret";
  name = session.request().name;
  EVENTD_CO_ASSIGN(auto current,
                   co_await find_beside(session, actors::secret_kind, name));
  EVENTD_CO_ASSIGN(auto key, co_await await_signing_key(session));
  auto token = access::token_for_secret(key, *account, current.get(),
                                        node.options.wall_ms());
  access::fill_secret(secret, token, what.namespace_name,
                      node.now().trusted->anchor);
  co_return std::string{};
}

/// Only a whole manifest gets a token, because its author has chosen the
/// account. Whoever adds a label to the Secret of somebody else has not.
task<result<actors::object_response>>
change_secret(http_session& session, actors::object_request change) {
  auto secret = actors::parse_document(change.body);
  auto account = secret ? access::account_to_fill(*secret) : "";
  if (account.empty())
    co_return co_await change_checked(session, change);
  auto what = creating_token(session, account);
  EVENTD_CO_ASSIGN(auto problem, co_await add_token_to(*secret, session, what));
  change.body = boost::json::serialize(*secret);
  EVENTD_CO_ASSIGN(auto done, co_await change_checked(session, change));
  if (problem.empty()) // A dry run returns the token, too.
    session.caller()->note_change(what, 201, "for a Secret");
  if (auto stored = actors::parse_document(done.body);
      stored && !access::account_to_fill(*stored).empty())
    done.warnings.push_back("the Secret has no token: " + problem);
  co_return done;
}

} // namespace

result<void> check_secret_use(http_session& session, std::string_view text) {
  auto document = EVENTD_TRY(actors::parse_document(text));
  if (!access::may_pass_secret_on(*session.request().kind, document))
    return {};
  return session.check_account("change a ConfigMap, a role, or an object that "
                               "runs code or names a Secret");
}

task<result<access::token_key>> await_signing_key(http_session& session) {
  auto& node = session.shared().authority;
  return find_owner<access::token_key>(
    [&node]() -> task<result<access::token_key>> {
      co_return node.signing_key();
    });
}

task<result<actors::object_response>>
change_if_allowed(http_session& session, actors::object_request change) {
  change.is_by_administrator = session.caller()->may(adopting_topics());
  change.may_run_programs = may_start_programs(session);
  if (session.shared().authority.targets())
    if (auto given = actors::parse_json(change.body))
      EVENTD_CO_TRY(check_urls(session, *given));
  const auto& kind = *session.request().kind;
  auto writes_secret = &kind == &actors::secret_kind
                       && actors::has_manifest(change)
                       && change.subresource.empty();
  auto carry_out = [&] {
    return writes_secret ? change_secret(session, change)
                         : change_checked(session, change);
  };
  if (!session.shared().authority.audit.is_open() || change.dry_run)
    co_return co_await carry_out();
  actors::object_ptr before;
  if (change.verb != actors::object_verb::create) {
    EVENTD_CO_ASSIGN(auto found,
                     co_await find_beside(session, kind, change.name));
    before = found;
  }
  EVENTD_CO_ASSIGN(auto done, co_await carry_out());
  session.describe_change(
    {.changes = access::describe_changes(
       before ? before->document() : "",
       change.verb == actors::object_verb::remove ? "" : done.body)});
  co_return done;
}

} // namespace eventd::runtime
