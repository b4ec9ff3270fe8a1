// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/access/caller.hpp"

#include <openssl/crypto.h>
#include <openssl/ssl.h>

#include "runtime/access/certificates.hpp"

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
  if (auto ok = confirm(); !ok)
    return ok;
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
    return unknown_caller("the token or certificate has expired");
  if (!self_->account_uid.empty() && !rights().has_account(self_->account_uid))
    return fixed_ ? failure{ec::forbidden,
                            "the container runs as " + self_->user
                              + ", and that ServiceAccount does not exist"}
                  : unknown_caller(
                      "the token's ServiceAccount or Secret was deleted");
  // Plain listeners are on loopback.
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
  return !is_checked() || rights().allows(who(), what);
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
  if (why == ec::unauthorized)
    return {why.code, "the token or certificate is not accepted" + hint};
  if (why == ec::forbidden && self_->is_anonymous())
    return {ec::unauthorized, "this needs a token or a client certificate"};
  return why;
}

void caller::note_change(const action& what, unsigned status,
                         std::string_view note) {
  auto entry = entry_for(what);
  entry.status = status;
  entry.reason = note;
  node_.audit.changed(entry, node_.options.wall_ms());
}

} // namespace eventd::runtime::access
