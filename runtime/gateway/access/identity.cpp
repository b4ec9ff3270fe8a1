// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "runtime/gateway/access/identity.hpp"

#include <algorithm>

#include <spdlog/fmt/fmt.h>

#include "actors/kind/kind.hpp"
#include "actors/objects/registry/registry.hpp"

namespace eventd::runtime::access {

bool identity::is_master() const {
  return std::ranges::find(groups, masters_group) != groups.end();
}

identity identity_of(std::string user, std::vector<std::string> groups) {
  identity made{std::move(user), std::move(groups)};
  if (std::string_view rest{made.user}; rest.starts_with(account_prefix)) {
    rest.remove_prefix(account_prefix.size());
    made.groups.emplace_back("system:serviceaccounts");
    made.groups.push_back("system:serviceaccounts:"
                          + std::string{rest.substr(0, rest.find(':'))});
  }
  made.groups.emplace_back(made.is_anonymous() ? "system:unauthenticated"
                                               : "system:authenticated");
  return made;
}

std::string account_user(std::string_view namespace_name,
                         std::string_view name) {
  return fmt::format("{}{}:{}", account_prefix, namespace_name, name);
}

action on_events(std::string_view verb, std::string_view key) {
  auto log = actors::named_by(actors::kind_role::log, key);
  if (!log.kind) // There is no such log, so it has no namespace either.
    log = {&actors::kind_of(actors::kind_role::log), "", key};
  return {verb,     log.kind->group,    log.kind->plural,
          "events", log.namespace_name, log.name};
}

action on_group(std::string_view verb, std::string_view subresource,
                std::string_view key) {
  auto slash = key.find('/');
  return {verb,        "eventd.dev",         "groups",
          subresource, key.substr(0, slash), key.substr(slash + 1)};
}

std::string cannot(const identity& who, const action& what) {
  auto text = fmt::format(R"(User "{}" cannot {} )", who.user, what.verb);
  if (what.resource.empty())
    return text + fmt::format(R"(path "{}")", what.path);
  text += fmt::format(R"(resource "{}{}{}" in API group "{}" )", what.resource,
                      what.subresource.empty() ? "" : "/", what.subresource,
                      what.group);
  text += what.namespace_name.empty()
            ? "at the cluster scope"
            : fmt::format(R"(in the namespace "{}")", what.namespace_name);
  return what.name.empty()
           ? text
           : fmt::format(R"("{}" is forbidden: {})", what.name, text);
}

} // namespace eventd::runtime::access
