// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "actors/base/object/stored_object.hpp"
#include "runtime/gateway/access/rule.hpp"
#include "runtime/gateway/access/user_rights.hpp"

namespace eventd::runtime::access {

/// The parsed form of a role, binding, account, user or token Secret. All
/// policies share it until the object changes.
struct policy_part;
using policy_parts = std::map<std::string, std::shared_ptr<const policy_part>>;

/// Returns null for a Secret that holds no token of eventd.
std::shared_ptr<const policy_part> read_part(actors::object_ptr object);

/// Decides who may do what, by Kubernetes' rules. It never changes. Pure.
class policy {
public:
  /// @param parts by the keys of their objects
  explicit policy(policy_parts parts = {});

  /// Allocates nothing, and looks only at the bindings of this caller.
  bool allows(const identity& who, const action& what) const;

  /// Whether it is allowed for at least one name. It ignores `what.name`.
  bool allows_some(const identity& who, action what) const;

  /// Returns all rules that apply to a caller in a namespace.
  rule_list rules_of(const identity& who,
                     std::string_view namespace_name) const;

  bool has_binding(const identity& who) const;
  /// @param uid see `identity::account_uid`
  bool has_account(const std::string& uid) const {
    return accounts_.contains(uid);
  }

  bool has_logins() const { return !logins_.empty(); }
  /// Returns null if there is no such AmqpUser.
  std::shared_ptr<const user_rights> login(std::string_view name) const;
  /// The virtual hosts in which some user has a permission, by namespace.
  const auto& vhosts() const { return vhosts_; }

  /// Returns why the caller may not write this role or binding. It is empty if
  /// the object grants nothing that the caller lacks.
  std::string problem_of_grant(const identity& who,
                               const actors::resource_kind& kind,
                               const json::object& document) const;

private:
  using roles = std::vector<const rule_list*>;
  /// By namespace; "" is the whole cluster.
  using grants = std::map<std::string, roles, std::less<>>;

  roles resolve(const std::string& role_key) const;
  bool any_rule(const identity& who, std::string_view namespace_name,
                const auto& is_it) const;
  std::string first_lacking(const identity& who, std::string_view space,
                            const roles& wanted) const;

  policy_parts parts_;
  std::unordered_map<std::string, grants> users_;
  std::unordered_map<std::string, grants> groups_;
  std::unordered_set<std::string_view> accounts_; ///< Their uids.
  std::unordered_map<std::string_view, const policy_part*> logins_;
  std::unordered_map<std::string_view, std::string_view> vhosts_;
};

} // namespace eventd::runtime::access
