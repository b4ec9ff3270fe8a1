// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/access_updater.hpp"

#include <boost/json/serialize.hpp>
#include <spdlog/spdlog.h>

#include "actors/base/object/document.hpp"
#include "actors/kind/core/core.hpp"
#include "actors/kind/rbac/rbac.hpp"
#include "actors/kind/rbac/token.hpp"
#include "actors/source/plan.hpp"
#include "runtime/gateway/bus/bus.hpp"
#include "runtime/gateway/bus/object_follower.hpp"
#include "storage/model/try.hpp"

namespace eventd::runtime {

namespace {

constexpr std::array policy_kinds{&actors::role_kind,
                                  &actors::role_binding_kind,
                                  &actors::cluster_role_kind,
                                  &actors::cluster_role_binding_kind,
                                  &actors::service_account_kind,
                                  &actors::secret_kind,
                                  &actors::user_kind,
                                  &actors::token_kind};

constexpr uint64_t policy_wait_ms = 60'000;
constexpr int64_t policy_retry_ms = 100;

class source_tokens final : public actors::local_tokens {
public:
  explicit source_tokens(access::token_key key) : key_(std::move(key)) {}

  std::string of_account(std::string_view namespace_name,
                         std::string_view name) const override {
    return sign({access::account_user(namespace_name, name), {}});
  }

  std::string for_sink(const std::string& key) const override {
    access::identity who{"system:source:" + key, {}};
    who.only_sink = key;
    return sign(std::move(who));
  }

private:
  /// The token needs no expiry, because its key lives only in memory.
  std::string sign(access::identity who) const {
    constexpr int64_t year_9999_ms = 253'370'764'800'000;
    who.expires_ms = year_9999_ms;
    return key_.sign(access::claims_of(who));
  }

  access::token_key key_;
};

actors::object_request publication_of(const access::token_key& key,
                                      uint64_t node) {
  boost::json::object labels{{"eventd.dev/node", std::to_string(node)}};
  boost::json::object manifest{
    {"metadata", {{"name", access::published_name(key)}, {"labels", labels}}},
    {"data", {{"jwk", key.public_text()}}}};
  return creation_of(actors::config_map_kind, actors::system_namespace,
                     boost::json::serialize(manifest));
}

} // namespace

access_updater::access_updater(bus& on, access::authority& node,
                               byte_budget& answers, options settings)
  : bus_(on), node_(node), answers_(answers), settings_(std::move(settings)),
    files_(node_, settings_.data_dir + "/access", settings_.host,
           settings_.public_url) {}

result<void> access_updater::open() {
  const auto& oidc = node_.options.config.oidc;
  EVENTD_TRY(access::check_issuers(oidc));
  issuers_.emplace(bus_.context(), node_, answers_, settings_.proxy);
  return has_files() ? files_.refresh() : result<void>{};
}

bool access_updater::has_files() const {
  return node_.options.config.tls || node_.options.config.checks_callers;
}

void access_updater::start(uint16_t port) {
  if (has_files()) {
    files_.serve_at(port);
    if (auto done = files_.refresh(); !done)
      spdlog::warn("{}", done.error().detail);
    watch_.emplace("the keys and tokens", [this] { return files_.refresh(); });
    spawn(bus_.context(), pass_seconds());
  }
  if (node_.options.config.checks_callers || node_.options.config.has_amqp)
    spawn(bus_.context(), follow_objects());
}

std::shared_ptr<const actors::local_tokens> access_updater::tokens() const {
  auto key = node_.now().trusted->local_key;
  return key ? std::make_shared<source_tokens>(*key) : nullptr;
}

task<> access_updater::pass_seconds() {
  while (!bus_.shared().draining) {
    issuers_->pass_second();
    if (node_.now().rights)
      spawn(bus_.context(), publish_key());
    co_await sleep_ms(1'000);
  }
}

task<> access_updater::publish_key() {
  auto key = node_.now().trusted->own_key;
  if (!key || keys_.contains(access::published_name(*key))
      || std::exchange(is_publishing_, true))
    co_return;
  auto request = publication_of(*key, settings_.node_id);
  auto done = co_await bus_.change_object(request);
  is_publishing_ = false;
  if (!done && done.error() != ec::already_exists
      && std::exchange(key_problem_, done.error().detail)
           != done.error().detail)
    spdlog::warn("other nodes do not know this node's key for tokens yet: {}",
                 key_problem_);
}

/// Loads all roles, accounts and keys.
/// @returns the version from which their changes must be followed
task<result<uint64_t>> access_updater::load_objects() {
  std::vector<actors::object_query> queries{
    {&actors::config_map_kind, std::string{actors::system_namespace}, ""}};
  for (const auto* kind : policy_kinds)
    queries.push_back({kind, "", ""});
  std::vector<actors::object_list> lists;
  for (const auto& what : queries) {
    EVENTD_CO_ASSIGN(auto found, co_await bus_.find_objects(what));
    lists.push_back(std::move(found));
  }
  parts_.clear();
  keys_.clear();
  has_new_parts_ = has_new_keys_ = true;
  for (const auto& list : lists)
    for (const auto& x : list.objects)
      take(*x, x);
  co_await publish_key();
  co_return lists.front().version;
}

task<> access_updater::follow_objects() {
  while (!bus_.shared().draining) {
    auto version = co_await load_objects();
    if (version)
      co_await follow_changes(*version);
    else
      co_await sleep_ms(policy_retry_ms);
  }
}

/// Returns when it has missed changes, or when a wait fails in a node that
/// drains. Until then it must go on, because changes of rights wait for it.
task<> access_updater::follow_changes(uint64_t version) {
  object_follower follower{bus_, actors::object_query{}, version};
  for (;;) {
    // The lists were read at different moments. They fit together only with the
    // changes between them, so the first round does not wait.
    auto wait_ms = has_new_parts_ ? 0 : policy_wait_ms;
    auto found = co_await follower.next(wait_ms);
    if (found) {
      for (const auto& x : *found)
        take(x.after ? *x.after : *x.before, x.after);
      apply();
    } else if (found.error() == ec::offset_trimmed || bus_.shared().draining) {
      co_return;
    } else {
      co_await sleep_ms(policy_retry_ms);
    }
  }
}

/// @param now the object as it is now, or null if it was deleted
void access_updater::take(const actors::stored_object& x,
                          const actors::object_ptr& now) {
  if (std::ranges::find(policy_kinds, x.kind) != policy_kinds.end()) {
    auto part = now ? access::read_part(now) : nullptr;
    if (parts_.erase(x.key) > 0 || part)
      has_new_parts_ = true;
    if (part)
      parts_[x.key] = std::move(part);
  } else if (x.kind == &actors::config_map_kind
             && x.namespace_name() == actors::system_namespace
             && x.name().starts_with(access::published_key_prefix)) {
    has_new_keys_ = true;
    keys_.erase(std::string{x.name()});
    auto document = actors::parse_document(x.document());
    if (!now || !document)
      return;
    if (auto key
        = access::token_key::read(actors::string_at(*document, "data.jwk"));
        key && access::published_name(*key) == x.name())
      keys_.emplace(x.name(), *key);
  }
}

void access_updater::apply() {
  if (std::exchange(has_new_keys_, false))
    node_.change_trust([this](access::trust& x) { x.node_keys = keys_; });
  if (std::exchange(has_new_parts_, false))
    node_.set_policy(parts_);
}

} // namespace eventd::runtime
