// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/authority.hpp"

namespace eventd::runtime::access {

namespace {

/// Beyond either limit, the node forgets all tokens and verifies them again.
/// Bytes count too, because a token may name hundreds of groups.
constexpr size_t verified_tokens_max = 4'096;
constexpr size_t verified_bytes_max = size_t{8} << 20;

} // namespace

authority::authority(authority_options x)
  : options(std::move(x)), rates(options.requests_per_s, options.bytes_per_s) {
  now_.trusted = std::make_shared<trust>();
  change_trust([this](trust& first) {
    first.oidc = options.config.oidc;
    if (options.config.checks_callers)
      first.local_key = token_key::read(token_key::generate()).value();
  });
}

access_snapshot authority::now() const {
  std::lock_guard guard{mutex_};
  return now_;
}

void authority::change_trust(const std::function<void(trust&)>& change) {
  std::lock_guard alone{trust_change_};
  auto next = std::make_shared<trust>(*now().trusted);
  change(*next);
  std::lock_guard guard{mutex_};
  now_.trusted = std::move(next);
  verified_.clear();
  version_ = ++now_.version;
}

void authority::set_policy(policy_parts parts) {
  auto next = std::make_shared<const policy>(std::move(parts));
  std::lock_guard guard{mutex_};
  now_.rights.swap(next);
  version_ = ++now_.version;
}

result<identity_ptr> authority::identify(const trust& by,
                                         std::string_view token) {
  auto digest = digest_of(token);
  std::unique_lock lock{mutex_};
  if (auto found = verified_.find(digest); found != verified_.end())
    return found->second;
  lock.unlock();
  auto who = by.identify(token, options.wall_ms());
  lock.lock();
  if (verified_.size() >= verified_tokens_max
      || verified_bytes_ >= verified_bytes_max) {
    verified_.clear();
    verified_bytes_ = 0;
  }
  if (who && &by == now_.trusted.get()) {
    verified_[digest] = *who;
    verified_bytes_ += token.size();
  }
  return who;
}

result<token_key> authority::signing_key() const {
  auto known = now().trusted;
  if (known->own_key
      && known->node_keys.contains(published_name(*known->own_key)))
    return *known->own_key;
  return failure{ec::not_ready, "this node's key is not stored yet"};
}

std::string authority::refused(const audit_entry& x) {
  return audit.refused(x, options.wall_ms(), options.mono_us() / 1e6);
}

void authority::guard_targets(std::vector<host_pattern> allowed) {
  auto refuse = [this](const http_url& url, const std::string& reason) {
    return refuse_target({.reason = reason}, url);
  };
  targets_ = target_guard{std::move(allowed), refuse};
}

failure authority::refuse_target(audit_entry x, const http_url& url) {
  // The path of a webhook is often its secret.
  auto server = (url.is_tls ? "https://" : "http://") + url.authority;
  x.target = server;
  return {ec::forbidden,
          server + " is not an allowed target; it needs --allow-target "
            + url.authority + refused(x)};
}

result<void> authority::check_delivery(std::string_view namespace_name,
                                       const action& what) {
  if (!options.config.checks_callers || what.namespace_name == namespace_name)
    return {};
  auto rights = now().rights;
  if (!rights)
    return failure{ec::overloaded, "the node does not know the roles yet"};
  auto who = identity_of(account_user(namespace_name, "default"));
  if (rights->allows(who, what))
    return {};
  return failure{ec::forbidden, cannot(who, what)};
}

void authority::refused_delivery(std::string_view namespace_name,
                                 const action& what) {
  auto user = account_user(namespace_name, "default");
  refused({.what = what,
           .user = user,
           .reason = "no role allows this delivery to another namespace"});
}

} // namespace eventd::runtime::access
