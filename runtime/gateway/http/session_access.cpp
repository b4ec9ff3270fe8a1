// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Checks who may use a route. Every request passes here before its handler.

#include <spdlog/spdlog.h>

#include "actors/kind/core/core.hpp"
#include "actors/kind/rbac/user.hpp"
#include "actors/objects/registry/channel_target.hpp"
#include "runtime/base/net/neighbours.hpp"
#include "runtime/base/net/url.hpp"
#include "runtime/gateway/access/access_updater.hpp"
#include "runtime/gateway/bus/read_query.hpp"
#include "runtime/gateway/http/http_session.hpp"
#include "runtime/gateway/http/page_guard.hpp"
#include "runtime/gateway/kube_api/object_options.hpp"
#include "runtime/gateway/server/proxy_headers.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

/// Returns the request as roles see it: docs/reference/permissions.md.
access::action http_session::action_of_request() {
  const auto& asked = routed_.request;
  access::action wanted{word_of(asked.verb),  asked.group,
                        asked.resource,       asked.subresource,
                        asked.namespace_name, asked.name};
  auto reads = asked.verb == request_verb::get;
  if (asked.resource == "operations") {
    wanted = {"create",
              asked.group,
              "groups",
              "calls",
              asked.namespace_name,
              asked.name.substr(0, asked.name.rfind('.'))};
  } else if (asked.subresource == "members") {
    auto follows = is_event_source();
    if (auto all = split_query(asked.query))
      for (const auto& given : *all)
        follows |= given.name == "watch" && is_true(given.value);
    wanted.verb = !reads ? "create" : follows ? "watch" : "get";
  } else if (asked.subresource == "seek" && !reads) {
    wanted.verb = "create"; // Also to drop failed events.
  } else if (asked.subresource == "events") {
    auto follows = reads && (wants_websocket() || is_event_source());
    wanted = access::on_events(follows ? "watch" : wanted.verb, asked.key);
  } else if (asked.verb == request_verb::list
             || asked.verb == request_verb::watch) {
    // `kubectl get NAME -w` selects a name, which a role may be limited to.
    if (auto options = read_options_of(asked, /*accept=*/{})) {
      wanted.name = object_name_ = options->select.name();
      wanted.verb = options->watch ? "watch" : "list";
    }
  } else if (asked.kind == &actors::namespace_kind) {
    wanted.namespace_name = asked.name;
  }
  wanted.path = asked.path;
  return wanted;
}

/// A proxy may use one connection for many clients, so a client is counted only
/// while its request lasts.
result<void> http_session::take_forwarded_for() {
  auto list = header_list("x-forwarded-for");
  if (list.empty())
    return {};
  auto client = forwarded_client(list, shared().options.balancers);
  if (!client)
    worker_.warn_rarely(
      "a proxy's X-Forwarded-For does not end with an IP address",
      caller_->address());
  return admit_forwarded(client);
}

/// On any node, a container can reach only a few routes.
result<void> http_session::admit_container() {
  framing_.from_browser = false; // No web page gets here, or knows a K_SINK.
  if (!pod_ && routed_.row->serves_containers)
    return {};
  if (!pod_)
    return failure{ec::not_found, "this port takes events only at a K_SINK"};
  const auto& services = protocol_.services;
  if (auto to = services.find(pod_->host);
      to && std::ranges::count(to->unserved_ports, pod_->port) > 0)
    return failure{ec::not_found, "eventd serves only one port of the Service "
                                    + to->name + ", and that is not "
                                    + std::to_string(pod_->port)};
  // The path of a call to a deleted Service must not be taken for a channel.
  if (is_for_service()
      || (routed_.row->takes_events && services.name_in(pod_->host).empty()))
    return {};
  return failure{ec::not_found, "there is no Service at " + pod_->host
                                  + ", and this path takes no events"};
}

result<void> http_session::admit_probe() {
  keep_alive_ = false; // An idle connection could keep another probe out.
  if (routed_.row->serves_probes)
    return {};
  return failure{ec::not_found, "this port has only health checks, such as "
                                "/livez and /readyz"};
}

bool http_session::may_serve_openly() const {
  switch (shared().security.load()) {
  case cluster_security::open:
    return true;
  case cluster_security::was_open:
    return !needs_cluster();
  case cluster_security::unknown:
    return !needs_cluster() && !request().kind && action_.resource != "backups";
  case cluster_security::secured:
    return routed_.row->serves_probes;
  }
  return false;
}

result<void> http_session::identify() {
  auto query
    = target().substr(std::min(request().path.size() + 1, target().size()));
  if (auto rest = access::without_token(query))
    routed_.request.query = query_ = std::move(*rest);
  action_ = action_of_request();
  if (!caller_->is_checked())
    return may_serve_openly() ? result<void>{} : shared().why_not_open();
  auto known = caller_->identify(access::read_credentials(fields(), query));
  if (known && shared().lacks_roles_for(caller_->who())
      && (request().path != "/metrics" || is_for_service()))
    return server_shared::stale_roles();
  return known;
}

task<result<void>> http_session::log_in_with_password() {
  action_ = {.verb = "login", .path = request().path};
  auto shown = access::read_credentials(fields(), /*query=*/{});
  if (!shown)
    shown = access::credentials{};
  if (!shown->as_user.empty() || !shown->as_groups.empty())
    co_return failure{ec::invalid_request, "this route has no impersonation"};
  auto known = co_await log_in(shown->user.value_or(""),
                               std::string{shown->token()}, action_);
  if (known)
    known = caller_->count(action_, /*bytes=*/0);
  is_admitted_ = known.has_value();
  co_return known;
}

/// Returns true if a browser's request may go on to its handler. Otherwise it
/// has answered the request.
task<bool> http_session::admit_page() {
  // A source checks its own secret. A browser may add a Basic login by itself.
  auto shown = access::read_credentials(fields(), request().query);
  auto has_token = shown && !shown->user && !shown->token().empty()
                   && caller_->shows_credentials()
                   && routed_.row->open_to != route_audience::everybody;
  if (!is_for_service()
      && is_from_server(fields(), has_token || is_for_source()))
    co_return true;
  // A proxy in front of the node may have ended the TLS.
  std::vector<std::string> service_origins;
  if (is_for_service())
    for (std::string scheme : {"http://", "https://"})
      service_origins.push_back(scheme.append(host()));
  auto passed
    = page_guard(method(), fields(), host(),
                 is_for_service() ? service_origins : shared().own_urls,
                 shared().options.web.origins, socket_->tls() != nullptr);
  if (!passed) {
    auto why = passed.error();
    // The browser hides the answer from the page, and often from its user.
    auto& silent_until_s = protocol_.pages_silent_until_s;
    if (worker_.now_s() >= silent_until_s) {
      silent_until_s = worker_.now_s() + refusal_silence_s;
      spdlog::warn("a browser was refused: {}", why.detail);
    }
    co_await fail(why, 403);
    co_return false;
  }
  if (is_for_service()) // The Service answers preflights itself.
    co_return true;
  page_ = header("origin");
  if (!is_preflight(method(), fields()))
    co_return true;
  add_preflight_headers(begin(200), fields());
  co_await finish({});
  co_return false;
}

task<> http_session::handle_unidentified(failure why) {
  // Without a leader a node cannot learn the roles, and Prometheus must see
  // that.
  if (why == ec::not_ready && request().path == "/metrics" && !is_for_service())
    co_return co_await answer_uncached(metrics_media_type, render_not_ready());
  // A node that starts holds the request, as it does during an election.
  auto end_ms = bus().now_ms() + limits::owner_patience_ms;
  while (why == ec::not_ready && shared().serving
         && !shared().wiring.is_behind() && !shared().draining
         && bus().now_ms() < end_ms) {
    if (shared().is_cut_off())
      co_return co_await refuse_as_cut_off();
    co_await sleep_ms(limits::owner_retry_ms);
    auto known = identify();
    if (known)
      co_return co_await handle_caller();
    why = known.error();
  }
  if (why == ec::not_ready)
    keep_alive_ = false;
  auto* updater = shared().updater;
  if (why.reason == access::unknown_key) {
    auto has_update = co_await updater->issuers().await_update();
    auto known = has_update ? identify() : why;
    if (known)
      co_return co_await handle_caller();
    why = known.error();
  }
  why = caller_->refuse(action_, std::move(why));
  co_await fail(why);
}

result<void> http_session::authorize() {
  EVENTD_TRY(caller_->count(action_, /*bytes=*/0));
  is_admitted_ = true;
  auto audience = routed_.row->open_to;
  if (audience == route_audience::identified
      || (audience == route_audience::identified_readers && method() == "GET")
      || !routed_.is_allowed) {
    const auto& who = caller_->who();
    if (caller_->is_checked() && who.is_anonymous()
        && !caller_->rights().has_binding(who))
      return caller_->refuse(action_,
                             {ec::forbidden, "the caller is anonymous"});
    return {};
  }
  if (request().kind == &actors::secret_kind)
    EVENTD_TRY(check_account("read or change a Secret"));
  // An AmqpUser has a password hash. A trusted proxy's address may change it,
  // because the administrator often connects from there too.
  if (request().kind == &actors::user_kind && is_from_stranger()
      && caller_->is_other_account())
    EVENTD_TRY(check_account("read or change an AmqpUser"));
  // A new node gets all data.
  if (action_.resource == "nodes" && method() == "POST"
      && action_.subresource != "cordon")
    EVENTD_TRY(check_account("add a node"));
  auto ok = caller_->hold(action_, weak_from_this());
  const auto& below = action_.subresource;
  is_change_ = ok && below != "events" && below != "members" && below != "calls"
               && !is_for_service() && method() != "GET" && method() != "HEAD";
  if (is_change_) {
    ok = admit_change();
    is_change_ = ok.has_value();
  }
  return ok;
}

/// A delivery comes from eventd's user, but anybody may have chosen its URL. It
/// cannot hide its User-Agent, because only a Secret can replace that.
bool http_session::is_from_stranger() {
  if (auto agent = header("user-agent");
      agent == "eventd" || agent.starts_with("eventd/"))
    caller_->note_delivery();
  return caller_->is_stranger();
}

result<void> http_session::check_account(std::string_view deed) {
  return is_from_stranger() ? caller_->check_account(action_, deed)
                            : result<void>{};
}

result<void> http_session::check_target(std::string_view text) {
  auto url = parse_http_url(text);
  if (!url || actors::channel_target_of(text, shared().own_urls))
    return {};
  return caller_->check_target(action_, *url);
}

result<void> http_session::check_caller_again() {
  caller_->catch_up();
  return is_admitted_ && caller_->is_checked() ? caller_->check_again(action_)
                                               : result<void>{};
}

void http_session::check_again() {
  caller_->catch_up();
  // A change that is already being carried out still gets its answer.
  if (!is_admitted_ || !caller_->is_checked()
      || (method() != "GET" && body_done_ && !is_streaming_))
    return;
  auto ok = caller_->check_again(action_);
  if (ok)
    return;
  is_admitted_ = false;
  if (auto other = upgraded_.lock())
    other->lock_out(ok.error());
  else
    close();
}

} // namespace eventd::runtime
