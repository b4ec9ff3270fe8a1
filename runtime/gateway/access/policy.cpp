// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/policy.hpp"

#include <algorithm>

#include <boost/json/serialize.hpp>
#include <spdlog/fmt/fmt.h>

#include "actors/kind/core/core.hpp"
#include "actors/kind/label_selector.hpp"
#include "actors/kind/rbac/rbac.hpp"
#include "actors/kind/rbac/token.hpp"
#include "actors/objects/registry/registry.hpp"
#include "runtime/gateway/access/token_secret.hpp"
#include "runtime/gateway/kube_api/selector.hpp"

namespace eventd::runtime::access {

using actors::string_at;

struct policy_part {
  actors::object_ptr object;
  std::string uid; ///< For a Secret, the uid that its token names.
  std::shared_ptr<const user_rights> login; ///< For an AmqpUser.
  // For a role:
  bool is_built_in = false;
  rule_list rules;
  std::vector<selector> aggregates;
  // For a binding:
  std::string role_key;
  std::vector<std::string> users;
  std::vector<std::string> groups;
};

namespace {

/// Limits the work of comparing a role with its author's rights: the single
/// rights in the role, times the words in the author's rules. A larger role
/// needs `escalate`.
constexpr double grant_comparisons_max = 20'000'000;

/// Returns an empty string if the object is not a binding.
std::string role_key_in(const json::object& binding) {
  auto name = string_at(binding, "roleRef.name");
  if (!binding.contains("roleRef"))
    return {};
  if (string_at(binding, "roleRef.kind") == "ClusterRole")
    return actors::cluster_role_kind.key("", name);
  return actors::role_kind.key(string_at(binding, "metadata.namespace"), name);
}

/// Only masters may change the namespace with the keys, because whoever can add
/// a key can become anybody.
bool is_reserved(const action& x) {
  if (x.verb == "deletecollection" && x.resource == "namespaces")
    return true;
  return x.namespace_name == actors::system_namespace && x.verb != "get"
         && x.verb != "list" && x.verb != "watch";
}

/// Returns each single action that a rule allows, without its verb.
std::vector<action> actions_in(const rule& x, std::string_view space) {
  static const std::vector<std::string> any_name{""};
  std::vector<action> made;
  for (const auto& path : x.paths)
    if (space.empty())
      made.push_back({.path = path});
  for (const auto& group : x.groups)
    for (std::string_view resource : x.resources)
      for (const auto& name : x.names.empty() ? any_name : x.names) {
        auto slash = resource.find('/');
        auto below = slash == resource.npos ? "" : resource.substr(slash + 1);
        made.push_back(
          {"", group, resource.substr(0, slash), below, space, name});
      }
  return made;
}

/// As in Kubernetes, `view` has the rules of all roles with the label
/// aggregate-to-view, `edit` also those with aggregate-to-edit, and so on.
policy_parts make_built_in_parts() {
  static const std::map<std::string, std::vector<std::string>> belongs_to{
    {"view", {"view", "edit"}},
    {"edit", {"edit", "admin"}},
    {"admin", {"admin"}},
    {"cluster-admin", {}}};
  const std::string label = "rbac.authorization.k8s.io/aggregate-to-";
  policy_parts made;
  for (const auto& [name, rules] : built_in_roles()) {
    json::object labels;
    for (const auto& whole : belongs_to.at(name))
      labels[label + whole] = "true";
    json::object document;
    document["metadata"].emplace_object()["labels"] = labels;
    auto object = std::make_shared<actors::stored_object>();
    object->kind = &actors::cluster_role_kind;
    object->key = object->kind->key("", name);
    object->text = std::make_shared<std::string>(json::serialize(document));
    auto part = std::make_shared<policy_part>();
    part->object = object;
    part->is_built_in = true;
    part->rules = rules;
    if (!labels.empty())
      part->aggregates.push_back(
        selector::parse(label + name + "=true", "", actors::schemas::any)
          .value());
    made[object->key] = part;
  }
  return made;
}

/// A selector must ask for a built-in role by its label. Such a role is not
/// listed anywhere, so its rules would be a surprise in a role that selects
/// "all" or "all but these".
bool selects_role(const selector& which, const policy_part& role) {
  static const actors::stored_object unlabelled{
    "//", &actors::cluster_role_kind, std::make_shared<std::string>("{}")};
  return which.matches(*role.object)
         && !(role.is_built_in && which.matches(unlabelled));
}

} // namespace

std::shared_ptr<const policy_part> read_part(actors::object_ptr object) {
  auto made = std::make_shared<policy_part>();
  made->object = std::move(object);
  auto document = actors::parse_document(made->object->document());
  // A finalizer must not keep tokens and rights alive.
  auto is_gone
    = !document || actors::find_path(*document, "metadata.deletionTimestamp");
  if (made->object->kind == &actors::secret_kind) {
    made->uid = is_gone ? "" : uid_in_secret(*document);
    return made->uid.empty() ? nullptr : made;
  }
  if (is_gone)
    return made;
  made->uid = string_at(*document, "metadata.uid");
  if (made->object->kind == &actors::token_kind)
    made->uid = uid_of_listed_token(*document);
  if (made->object->kind == &actors::user_kind)
    made->login = std::make_shared<user_rights>(*document);
  for (const auto* x :
       actors::objects_at(*document, "aggregationRule.clusterRoleSelectors")) {
    std::optional<failure> problem;
    auto labels = actors::read_label_selector({*x, "", problem});
    // A misspelt selector must not select all.
    if (auto which = selector::parse(labels, "", actors::schemas::any);
        which && !problem && (!labels.empty() || x->empty()))
      made->aggregates.push_back(std::move(*which));
  }
  if (made->aggregates.empty())
    made->rules = rules_in(*document);
  made->role_key = role_key_in(*document);
  for (const auto* x : actors::objects_at(*document, "subjects")) {
    auto kind = string_at(*x, "kind");
    auto name = string_at(*x, "name");
    auto space = string_at(*x, "namespace");
    if (kind == "ServiceAccount")
      made->users.push_back(account_user(
        space.empty() ? made->object->namespace_name() : space, name));
    else
      (kind == "User" ? made->users : made->groups).emplace_back(name);
  }
  return made;
}

policy::policy(policy_parts parts) : parts_(std::move(parts)) {
  static const auto built_in = make_built_in_parts();
  parts_.insert(built_in.begin(), built_in.end()); // Objects take precedence.
  std::unordered_map<std::string_view, std::string_view> namespace_of;
  for (const auto& [key, part] : parts_)
    if (part->object->kind == &actors::service_account_kind) {
      accounts_.insert(part->uid);
      namespace_of[part->uid] = part->object->namespace_name();
    } else if (part->login) {
      logins_[part->login->user.name] = part.get();
      for (const auto& [space, rights] : part->login->by_namespace)
        vhosts_.try_emplace(space, rights.vhost);
    }
  std::unordered_map<std::string_view, roles> resolved;
  for (const auto& [key, part] : parts_) {
    if (std::string_view uid = part->uid;
        (part->object->kind == &actors::secret_kind
         || part->object->kind == &actors::token_kind)
        && namespace_of[uid.substr(0, uid.find_first_of("/#"))]
             == part->object->namespace_name())
      accounts_.insert(uid);
    if (part->role_key.empty())
      continue;
    auto& given = resolved[part->role_key];
    if (given.empty())
      given = resolve(part->role_key);
    std::string space{part->object->namespace_name()};
    auto give = [&](roles& to) {
      for (const auto* role : given)
        if (to.empty() || to.back() != role)
          to.push_back(role);
    };
    for (const auto& user : part->users)
      give(users_[user][space]);
    for (const auto& group : part->groups)
      give(groups_[group][space]);
  }
}

/// Returns a role and those that it aggregates, or nothing if there is no such
/// role.
policy::roles policy::resolve(const std::string& role_key) const {
  auto cluster_wide = actors::cluster_role_kind.key("", "");
  auto found = parts_.find(role_key);
  if (found == parts_.end())
    return {};
  std::vector all{found->second.get()};
  roles made;
  while (made.size() < all.size()) {
    const auto& role = *all[made.size()];
    made.push_back(&role.rules);
    for (const auto& which : role.aggregates)
      for (auto x = parts_.lower_bound(cluster_wide);
           x != parts_.end() && x->first.starts_with(cluster_wide); ++x)
        if (std::ranges::find(all, x->second.get()) == all.end()
            && selects_role(which, *x->second))
          all.push_back(x->second.get());
  }
  return made;
}

bool policy::any_rule(const identity& who, std::string_view namespace_name,
                      const auto& is_it) const {
  auto in_scope = [&](const grants& all, std::string_view scope) {
    if (auto found = all.find(scope); found != all.end())
      for (const auto* role : found->second)
        for (const auto& x : *role)
          if (is_it(x))
            return true;
    return false;
  };
  auto of_subject = [&](const auto& table, const std::string& name) {
    auto found = table.find(name);
    return found != table.end()
           && ((!namespace_name.empty()
                && in_scope(found->second, namespace_name))
               || in_scope(found->second, ""));
  };
  return of_subject(users_, who.user)
         || std::ranges::any_of(
           who.groups, [&](const auto& x) { return of_subject(groups_, x); });
}

bool policy::allows(const identity& who, const action& what) const {
  if (!who.only_sink.empty()) {
    auto sink = on_events("create", who.only_sink);
    sink.path = what.path;
    return what == sink;
  }
  return who.is_master()
         || (!is_reserved(what)
             && any_rule(who, what.resource.empty() ? "" : what.namespace_name,
                         [&](const rule& x) { return x.allows(what); }));
}

bool policy::allows_some(const identity& who, action what) const {
  auto allows_one = [&](const rule& x) {
    what.name = x.names.empty() ? std::string_view{} : x.names.front();
    return x.allows(what);
  };
  return who.is_master()
         || (who.only_sink.empty() && !is_reserved(what)
             && any_rule(who, what.namespace_name, allows_one));
}

rule_list policy::rules_of(const identity& who,
                           std::string_view namespace_name) const {
  if (who.is_master())
    return built_in_roles().at("cluster-admin");
  rule_list made;
  any_rule(who, namespace_name, [&](const rule& x) {
    made.push_back(x);
    return false;
  });
  return made;
}

std::shared_ptr<const user_rights> policy::login(std::string_view name) const {
  auto found = logins_.find(name);
  return found == logins_.end() ? nullptr : found->second->login;
}

bool policy::has_binding(const identity& who) const {
  return users_.contains(who.user)
         || std::ranges::any_of(
           who.groups, [&](const auto& x) { return groups_.contains(x); });
}

std::string policy::first_lacking(const identity& who, std::string_view space,
                                  const roles& wanted) const {
  size_t own_words = 100; // Accounts for the memory that an action takes.
  any_rule(who, space, [&](const rule& x) {
    own_words += x.verbs.size() + x.groups.size() + x.resources.size()
                 + x.names.size() + x.paths.size();
    return false;
  });
  double comparisons = 0;
  for (const auto* role : wanted)
    for (const auto& x : *role) {
      auto things = x.groups.size() * x.resources.size() * (x.names.size() + 1);
      comparisons
        += 1.0 * own_words * x.verbs.size() * (things + x.paths.size());
      if (comparisons > grant_comparisons_max)
        return "the role is too large to be compared with its author's";
      for (auto what : actions_in(x, space))
        for (const auto& verb : x.verbs)
          if (what.verb = verb; !allows(who, what))
            return "it would grant permissions that its author does not have: "
                   + cannot(who, what);
    }
  return {};
}

std::string policy::problem_of_grant(const identity& who,
                                     const actors::resource_kind& kind,
                                     const json::object& document) const {
  auto space = string_at(document, "metadata.namespace");
  if (auto key = role_key_in(document); !key.empty()) {
    auto name = string_at(document, "roleRef.name");
    if (allows(who, {"bind", kind.group, actors::kind_of_key(key)->plural, "",
                     space, name}))
      return {};
    auto given = resolve(key);
    if (given.empty())
      return fmt::format("the role \"{}\" does not exist; create it first",
                         name);
    return first_lacking(who, space, given);
  }
  if (allows(who, {"escalate", kind.group, kind.plural, "", space,
                   string_at(document, "metadata.name")}))
    return {};
  if (!actors::object_at(document, "aggregationRule").empty())
    return "an aggregationRule needs the verb escalate";
  auto rules = rules_in(document);
  return first_lacking(who, space, {&rules});
}

} // namespace eventd::runtime::access
