// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Rights that depend on what a change makes of an object.

#include "actors/kind/rbac/rbac.hpp"
#include "actors/store/edit_wanted.hpp"
#include "runtime/gateway/object_address.hpp"
#include "runtime/gateway/object_answers.hpp"

namespace eventd::runtime {

namespace {

/// How often a change is looked at again because the object has just changed.
constexpr int guarded_tries_max = 8;

/// Only for an early error: each connection is checked in any case.
/// The depth of a document is bounded when it is parsed.
result<void> check_urls(http_session& session, const boost::json::value& x) {
  if (const auto* list = x.if_array())
    for (const auto& item : *list)
      if (auto ok = check_urls(session, item); !ok)
        return ok;
  if (!x.is_object())
    return {};
  for (const auto& [key, value] : x.get_object()) {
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

bool needs_preview(http_session& session, const actors::object_request& x) {
  const auto& caller = *session.caller();
  const auto& kind = *session.request().kind;
  if (!caller.is_checked() || caller.who().is_master()
      || x.verb == actors::object_verb::remove)
    return false;
  return kind.group == actors::role_kind.group
         || (actors::has_manifest(x) && !caller.may(creation_by(session)))
         || (kind.read_subscription && x.subresource.empty()
             && !caller.may(reading_secret(session, "")));
}

result<void> check_preview(http_session& session,
                           const actors::object_response& x) {
  auto& caller = *session.caller();
  const auto& kind = *session.request().kind;
  auto document = actors::parse_document(x.body);
  if (!document)
    return document.error();
  if (auto ok = x.created ? caller.check(creation_by(session)) : result<void>{};
      !ok)
    return ok;
  if (kind.group == actors::role_kind.group)
    if (auto why
        = caller.rights().problem_of_grant(caller.who(), kind, *document);
        !why.empty())
      return caller.refuse(session.action(), {ec::forbidden, why});
  if (!kind.read_subscription || !session.request().subresource.empty())
    return {};
  auto manifest = kind.read_subscription(*document);
  if (!manifest)
    return manifest.error();
  const auto& secrets = manifest->spec.secrets;
  for (const auto& name : {secrets.token, secrets.signing})
    if (!name.empty())
      if (auto ok = caller.check(reading_secret(session, name)); !ok)
        return ok;
  return {};
}

/// Checks a dry run, and then changes the very version that this has seen.
/// Otherwise two patches could together make what neither may.
task<result<actors::object_response>>
change_after_preview(http_session& session, actors::object_request change) {
  auto& worker = session.worker();
  if (change.verb != actors::object_verb::create) {
    actors::object_query what{session.request().kind, change.namespace_name,
                              change.name};
    auto found = co_await ask_store<actors::object_list>(
      worker, actors::atom::find_v, what);
    if (!found)
      co_return found.error();
    change.version_wanted
      = std::to_string(found->objects.empty() ? 0 : found->objects[0]->version);
  }
  auto is_dry = std::exchange(change.dry_run, true);
  auto preview = co_await ask_store<actors::object_response>(
    worker, actors::atom::change_v, change);
  if (auto ok = preview ? check_preview(session, *preview) : preview.error();
      !ok)
    co_return ok.error();
  if (is_dry)
    co_return preview;
  change.dry_run = false;
  co_return co_await ask_store<actors::object_response>(
    worker, actors::atom::change_v, change);
}

} // namespace

result<void> http_session::check_target(std::string_view text) {
  auto url = parse_http_url(without_address(text, worker_.shared().own_urls));
  if (!url || channel_of_host(url->host))
    return {};
  return caller_->check_target(action_, *url);
}

task<result<actors::object_response>>
change_if_allowed(http_session& session, const actors::object_request& change) {
  if (session.worker().shared().authority.targets())
    if (auto given = actors::parse_json(change.body))
      if (auto ok = check_urls(session, *given); !ok)
        co_return ok.error();
  if (!needs_preview(session, change))
    co_return co_await ask_store<actors::object_response>(
      session.worker(), actors::atom::change_v, change);
  for (int tries = 1;; ++tries) {
    auto done = co_await change_after_preview(session, change);
    if (done || done.error() != ec::conflict || tries == guarded_tries_max)
      co_return done;
  }
}

} // namespace eventd::runtime
