// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/rule.hpp"

#include <algorithm>

#include "actors/kind/core/core.hpp"
#include "actors/kind/queues/queues.hpp"
#include "actors/kind/rbac/rbac.hpp"
#include "actors/kind/workloads/pod.hpp"
#include "actors/objects/registry/registry.hpp"

namespace eventd::runtime::access {

namespace {

bool lists(const std::vector<std::string>& words, std::string_view wanted) {
  return std::ranges::any_of(
    words, [&](std::string_view x) { return x == wanted || x == "*"; });
}

bool names_resource(std::string_view x, const action& what) {
  auto slash = x.find('/');
  if (slash == x.npos)
    return x == "*" || (x == what.resource && what.subresource.empty());
  auto resource = x.substr(0, slash);
  return !what.subresource.empty() && x.substr(slash + 1) == what.subresource
         && (resource == what.resource || resource == "*");
}

bool names_path(std::string_view x, std::string_view path) {
  return x.ends_with('*') ? path.starts_with(x.substr(0, x.size() - 1))
                          : x == path;
}

/// Returns a rule for the objects of a kind and all their subresources.
rule rule_for(const actors::resource_kind& kind,
              const std::vector<std::string>& verbs) {
  std::vector<const char*> parts{"", "/status"};
  if (&kind == &actors::queue_kind)
    parts.insert(parts.end(), {"/events", "/consumers"});
  else if (kind.role == actors::kind_role::log)
    parts.push_back("/events");
  else if (kind.role == actors::kind_role::subscription)
    parts.insert(parts.end(), {"/pause", "/resume", "/seek"});
  else if (kind.role == actors::kind_role::source)
    parts.push_back("/failed");
  else if (kind.role == actors::kind_role::group)
    parts.insert(parts.end(), {"/members", "/calls"});
  else if (&kind == &actors::service_account_kind)
    parts.push_back("/token");
  else if (&kind == &actors::pod_kind)
    parts.push_back("/log");
  else if (kind.plural == "deployments")
    parts.push_back("/scale");
  else if (kind.plural == "services" || kind.plural == "eventtransforms")
    parts.push_back("/proxy");
  rule made{verbs, {std::string{kind.group}}};
  for (const auto* part : parts)
    made.resources.push_back(std::string{kind.plural} + part);
  if (&kind == &actors::queue_kind)
    made.resources.emplace_back("connections");
  return made;
}

std::map<std::string, rule_list> make_built_in_roles() {
  const std::vector<std::string> any{"*"};
  const std::vector<std::string> read{"get", "list", "watch"};
  auto write = read;
  write.insert(write.end(),
               {"create", "update", "patch", "delete", "deletecollection"});
  std::map<std::string, rule_list> made;
  made["cluster-admin"] = {{any, any, any}, {any, {}, {}, {}, any}};
  for (const auto* kind : actors::kinds()) {
    if (!kind->is_namespaced && kind != &actors::namespace_kind)
      continue;
    // These reach beyond a namespace or limit it, so the roles may only read
    // them.
    auto is_kept = !kind->is_namespaced || kind == &actors::resource_quota_kind
                   || kind->name == "ContainerSource"
                   || kind->name == "FileSource";
    made["admin"].push_back(rule_for(*kind, is_kept ? read : write));
    if (kind->group == actors::role_kind.group)
      continue;
    made["edit"].push_back(made["admin"].back());
    if (kind != &actors::secret_kind)
      made["view"].push_back(rule_for(*kind, read));
    if (kind->role == actors::kind_role::log)
      made["admin"].push_back({{"create"},
                               {std::string{kind->group}},
                               {std::string{kind->plural} + "/erase",
                                std::string{kind->plural} + "/move"}});
  }
  return made;
}

} // namespace

bool rule::allows(const action& what) const {
  if (what.resource.empty())
    return lists(verbs, what.verb)
           && std::ranges::any_of(
             paths, [&](const auto& x) { return names_path(x, what.path); });
  return lists(groups, what.group)
         && std::ranges::any_of(
           resources, [&](const auto& x) { return names_resource(x, what); })
         && lists(verbs, what.verb)
         && (names.empty()
             || (!what.name.empty()
                 && std::ranges::find(names, what.name) != names.end()));
}

json::object rule::to_json() const {
  json::object made;
  auto add = [&](std::string_view key, const std::vector<std::string>& x) {
    if (!x.empty())
      made[key] = json::array(x.begin(), x.end());
  };
  add("verbs", verbs);
  add("apiGroups", groups);
  add("resources", resources);
  add("resourceNames", names);
  add("nonResourceURLs", paths);
  return made;
}

rule_list rules_in(const json::object& role) {
  rule_list made;
  for (const auto* x : actors::objects_at(role, "rules")) {
    auto read = [x](std::string_view key) {
      return actors::strings_in(x->if_contains(key));
    };
    made.push_back({read("verbs"), read("apiGroups"), read("resources"),
                    read("resourceNames"), read("nonResourceURLs")});
  }
  return made;
}

const std::map<std::string, rule_list>& built_in_roles() {
  static const auto roles = make_built_in_roles();
  return roles;
}

} // namespace eventd::runtime::access
