// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/caller.hpp"

#include <boost/asio/ip/address.hpp>
#include <openssl/crypto.h>
#include <openssl/ssl.h>
#include <spdlog/fmt/fmt.h>

#include "actors/kind/core/core.hpp"
#include "actors/kind/messaging/channel.hpp"
#include "actors/kind/queues/queues.hpp"
#include "runtime/base/net/local_account.hpp"
#include "runtime/gateway/access/certificates.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime::access {

namespace {

/// Five minutes, and some seconds for the clock of the token's issuer.
constexpr int64_t url_token_ms_max = 310'000;

const identity_ptr& anonymous() {
  static const auto who
    = std::make_shared<const identity>(identity_of("system:anonymous"));
  return who;
}

/// A proxy may send the requests of several users over one connection, so the
/// time of this comparison must not reveal the previous token. It compares the
/// end in constant time, because that is the signature of a JWT.
bool is_same_token(std::string_view x, std::string_view y) {
  auto n = std::min<size_t>(x.size(), 64);
  return x.size() == y.size() && CRYPTO_memcmp(x.end() - n, y.end() - n, n) == 0
         && x == y;
}

action impersonation_of(std::string_view user) {
  if (!user.starts_with(account_prefix))
    return {"impersonate", "", "users", "", "", user};
  user.remove_prefix(account_prefix.size());
  auto colon = user.find(':');
  return {"impersonate",         "",
          "serviceaccounts",     "",
          user.substr(0, colon), user.substr(colon + 1)};
}

} // namespace

caller::caller(authority& node, std::string from, std::string counted_as,
               SSL* tls)
  : node_(node), from_(std::move(from)), counted_as_(std::move(counted_as)),
    tls_(tls), self_(anonymous()) {}

void caller::catch_up() {
  if (known_.version == node_.version())
    return;
  auto before = std::exchange(known_, node_.now());
  is_verified_ = is_verified_ && before.trusted == known_.trusted;
  if (login_)
    refresh_login();
}

bool caller::is_on_this_machine() const {
  boost::system::error_code ignored;
  return !is_forwarded_ && !is_proxy_ && !fixed_
         && net::ip::make_address(counted_as_, ignored).is_loopback();
}

bool caller::is_stranger() const {
  return node_.options.config.checks_accounts
         && (is_other_account() || !is_on_this_machine());
}

bool caller::is_other_account() const {
  if (!node_.options.config.checks_accounts)
    return false;
  if (!is_stranger_) {
    auto owner = owner_of_client(ends_.first, ends_.second);
    is_stranger_ = !owner || !is_trusted_account(*owner);
  }
  return *is_stranger_;
}

result<void> caller::check_account(const action& what, std::string_view deed) {
  if (!is_stranger())
    return {};
  failure why{
    ec::forbidden,
    fmt::format("this eventd has no authentication, so only root, "
                "its own user and its group may {}; {}, or "
                "start eventd with --tls or --insecure",
                deed,
                is_on_this_machine()
                  ? "use sudo"
                  : "connect from an address that is not a --trusted-proxy")};
  auto entry = entry_for(what);
  entry.reason = why.detail;
  node_.refused(entry);
  return why;
}

result<void> caller::identify(const result<credentials>& shown) {
  as_ = nullptr;
  held_.clear();
  if (fixed_)
    return confirm();
  if (!shown || !is_same_token(shown->token(), token_)) {
    is_verified_ = false;
    self_ = anonymous();
    if (!shown)
      return shown.error();
    token_ = shown->token();
  }
  EVENTD_TRY(confirm());
  if (shown->is_in_url && !self_->is_local
      && self_->expires_ms > node_.options.wall_ms() + url_token_ms_max)
    return unknown_caller("a token in a URL must expire within 5 minutes");
  if (shown->as_user.empty() && !shown->as_groups.empty())
    return failure{ec::invalid_request,
                   "Impersonate-Group needs Impersonate-User"};
  if (shown->as_user.empty())
    return {};
  as_groups_ = shown->as_groups;
  as_ = std::make_shared<identity>(
    identity_of(std::string{shown->as_user}, as_groups_));
  auto ok = check_impersonation();
  if (!ok)
    as_ = nullptr;
  return ok;
}

/// Identifies the caller if necessary, and checks that the identity is still
/// valid.
result<void> caller::confirm() {
  catch_up();
  if (login_ && login_->is_deleted) // AMQP closes with 320 for this code.
    return failure{ec::shutting_down,
                   "user '" + account()->name + "' is deleted"};
  if (login_)
    return {};
  result<identity_ptr> found;
  if (!is_verified_) {
    if (fixed_)
      found = fixed_;
    else if (!token_.empty())
      found = node_.identify(*known_.trusted, token_);
    else if (tls_ && SSL_get0_peer_certificate(tls_))
      found = identify_client(tls_, known_.trusted->tls.get());
    else
      found = anonymous();
    is_verified_ = found.has_value();
    self_ = found ? *found : self_;
  }
  // The administrator is needed most when the cluster has no leader.
  if (!known_.rights && !(found && self_->is_master()))
    return failure{ec::not_ready, "the node does not know the roles yet"};
  if (!found)
    return found.error();
  if (self_->expires_ms <= node_.options.wall_ms())
    return expired_caller();
  if (!self_->account_uid.empty() && !rights().has_account(self_->account_uid))
    return fixed_
             ? failure{ec::forbidden,
                       "the container runs as " + self_->user
                         + ", and that ServiceAccount does not exist"}
             : unknown_caller(
                 "the token's ServiceAccount, Secret or Token was deleted");
  // The other plain listeners refuse it at the login.
  if (self_->is_local && (tls_ || is_forwarded_))
    return unknown_caller("the token of a source is only for its machine");
  return {};
}

result<void> caller::check_impersonation() const {
  std::vector<action> needed{impersonation_of(as_->user)};
  for (const auto& group : as_groups_)
    needed.push_back({"impersonate", "", "groups", "", "", group});
  for (const auto& what : needed)
    if (!rights().allows(*self_, what))
      return failure{ec::forbidden, cannot(*self_, what)};
  return {};
}

const policy& caller::rights() const {
  static const policy none;
  return known_.rights ? *known_.rights : none;
}

bool caller::may(const action& what) const {
  return !is_checked()
         || (login_ ? may_with_login(what) : rights().allows(who(), what));
}

bool caller::may_act_as(std::string_view user) const {
  return may(impersonation_of(user)) || who().user == user;
}

result<void> caller::check(const action& what) {
  catch_up();
  if (may(what))
    return {};
  return refuse(what, {ec::forbidden, cannot(who(), what)});
}

result<void> caller::hold(const action& what, std::weak_ptr<const void> user) {
  auto ok = check(what);
  std::erase_if(held_, [](const auto& x) { return x.second.expired(); });
  if (ok && is_checked())
    held_.emplace_back(what, std::move(user));
  return ok;
}

result<void> caller::check_again(const action& request) {
  auto ok = confirm();
  if (ok && as_)
    ok = check_impersonation();
  if (!ok)
    return refuse(request, ok.error());
  for (const auto& [what, user] : held_)
    if (!user.expired() && !may(what))
      return refuse(what, {ec::forbidden, cannot(who(), what)});
  return {};
}

/// Returns the name that the rate limit counts, or null if there is no limit.
const std::string* caller::limited_name() const {
  if (!node_.rates.is_on() || self_->is_master())
    return nullptr;
  return self_->is_anonymous() ? &counted_as_ : &self_->user;
}

result<void> caller::count(const action& what, size_t bytes) {
  const auto* name = limited_name();
  if (!name || node_.rates.admit(*name, bytes, node_.options.mono_us() / 1e6))
    return {};
  return refuse(
    what,
    {ec::overloaded, *name + " has reached the rate limit for each identity"});
}

void caller::count_more(size_t bytes) {
  if (const auto* name = limited_name())
    node_.rates.add(*name, bytes, node_.options.mono_us() / 1e6);
}

result<void> caller::check_target(const action& what, const http_url& url) {
  auto problem = node_.targets() ? node_.targets()->problem_of(url) : "";
  if (problem.empty())
    return {};
  auto entry = entry_for(what);
  entry.reason = problem;
  return node_.refuse_target(entry, url);
}

audit_entry caller::entry_for(const action& what) const {
  return {what, who().user, as_ ? self_->user : std::string_view{}, from_};
}

failure caller::refuse(const action& what, failure why) {
  if (why == ec::not_ready)
    return why;
  auto entry = entry_for(what);
  entry.reason = why.detail;
  auto hint = node_.refused(entry);
  if (why == ec::unauthorized && why.reason == expired_credential)
    return {why.code, why.detail + hint, because{why.reason}};
  if (why == ec::unauthorized)
    return {why.code, "the token or certificate is not accepted" + hint};
  if (why == ec::forbidden && self_->is_anonymous())
    return {ec::unauthorized, "this needs a token or a client certificate"};
  return why;
}

void caller::note_change(const action& what, unsigned status,
                         std::string_view note, std::string_view changes) {
  auto entry = entry_for(what);
  entry.status = status;
  entry.reason = note;
  entry.changes = changes;
  node_.audit.changed(entry, node_.options.wall_ms());
}

// -- callers with a password --------------------------------------------------

result<void> caller::log_in(std::shared_ptr<const user_rights> user) {
  forget_login();
  catch_up();
  self_ = std::make_shared<identity>(
    identity{std::string{amqp_user_prefix} + user->user.name, {}});
  login_ = std::make_unique<password_login>(password_login{std::move(user)});
  is_checked_ = true;
  refresh_login();
  return confirm();
}

void caller::forget_login() {
  login_ = nullptr;
  self_ = anonymous();
  as_ = nullptr;
  token_.clear();
  held_.clear();
  is_verified_ = false;
  is_checked_ = node_.options.config.checks_callers;
}

void caller::refresh_login() {
  auto now = rights().login(account()->name);
  login_->is_deleted = !now || now->uid != login_->rights->uid;
  if (login_->is_deleted || now == login_->rights)
    return;
  login_->rights = std::move(now);
  login_->allowed = {};
}

void caller::permit_all_names() {
  if (login_)
    login_->has_all_names = true;
}

bool caller::has_permission(std::string_view space) const {
  return login_ && space != actors::system_namespace
         && (login_->has_all_names || login_->rights->in(space));
}

bool caller::may_with_login(const action& what) const {
  auto is_about = [&](const actors::resource_kind& kind) {
    return what.resource == kind.plural && what.group == kind.group;
  };
  return !login_->is_deleted
         && (((is_about(actors::queue_kind) || is_about(actors::channel_kind))
              && has_permission(what.namespace_name))
             || rights().allows(who(), what));
}

bool caller::may_enter(std::string_view vhost) const {
  if (!login_ || login_->has_all_names)
    return true;
  auto space = actors::namespace_of_vhost(vhost);
  // A URL that ends with its slash names the empty virtual host.
  if (const auto* own = login_->rights->in(space))
    return has_permission(space) && own->vhost == (vhost.empty() ? "/" : vhost);
  return !rights().rules_of(who(), space).empty();
}

/// Returns null if no patterns restrict the caller there.
const vhost_rights* caller::patterns_in(std::string_view space) {
  catch_up();
  return login_ && !login_->has_all_names ? login_->rights->in(space) : nullptr;
}

result<void> caller::check_name(amqp_right right, std::string_view space,
                                std::string_view kind, std::string_view name) {
  const auto* own = patterns_in(space);
  if (name.empty() && kind == "exchange")
    name = "amq.default";
  // `may` would refuse it too, unless a narrow permission arrives before that.
  if (!own && login_ && !login_->has_all_names && !rights().has_binding(who()))
    return refuse_name(right, space, fmt::format("{} '{}'", kind, name));
  if (!own
      || login_->allowed.allows(own->names.at(static_cast<size_t>(right)),
                                name))
    return {};
  return refuse_name(
    right, space, fmt::format("{} '{}' in vhost '{}'", kind, name, own->vhost));
}

result<void> caller::check_topic(amqp_right right, std::string_view space,
                                 std::string_view exchange,
                                 std::string_view key) {
  const auto* own = patterns_in(space);
  if (!own)
    return {};
  auto rules = own->topics.find(exchange);
  if (rules == own->topics.end()
      || login_->allowed.allows(rules->second.at(static_cast<size_t>(right)),
                                key))
    return {};
  return refuse_name(right, space,
                     fmt::format("topic '{}' in exchange '{}' in vhost '{}'",
                                 key, exchange, own->vhost));
}

failure caller::refuse_name(amqp_right right, std::string_view space,
                            const std::string& title) {
  constexpr std::array verbs{"configure", "write", "read"};
  const auto* verb = verbs.at(static_cast<size_t>(right));
  return refuse(
    {.verb = verb, .namespace_name = space, .path = "amqp"},
    {ec::forbidden, fmt::format("{} access to {} refused for user '{}'", verb,
                                title, account()->name)});
}

} // namespace eventd::runtime::access
