// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <array>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "actors/base/text/name_pattern.hpp"
#include "actors/kind/rbac/user.hpp"

namespace eventd::runtime::access {

/// Roles know the AmqpUser "shop" as "amqp:shop", and in no group. So its name
/// gives it none of the rights that were meant for others.
inline constexpr std::string_view amqp_user_prefix = "amqp:";

enum class amqp_right : uint8_t { configure, write, read };

/// One regular expression of a permission.
class name_rule {
public:
  explicit name_rule(const std::string& text);

  bool allows_all() const { return allows_all_; }
  /// A match that runs out of steps allows nothing.
  bool allows(std::string_view name) const;

private:
  bool allows_all_;
  std::optional<actors::name_pattern> pattern_;
};

/// The permissions of a user in one virtual host.
struct vhost_rights {
  using rules = std::array<name_rule, 3>; ///< By `amqp_right`.

  std::string vhost;
  rules names;
  std::map<std::string, rules, std::less<>> topics = {}; ///< By exchange.
};

/// An AmqpUser with its patterns compiled. It never changes. Pure.
struct user_rights {
  explicit user_rights(const boost::json::object& document);

  /// Returns null if the user has no permission in this namespace.
  const vhost_rights* in(std::string_view space) const;

  actors::amqp_user user;
  std::string uid;
  std::map<std::string, vhost_rights, std::less<>> by_namespace;
};

/// Remembers what rules have allowed, so that a pattern does not run for each
/// message. Drop it with the rules.
class allowed_names {
public:
  bool allows(const name_rule& rule, std::string_view name);

private:
  std::map<const name_rule*, std::set<std::string, std::less<>>> known_;
  size_t count_ = 0;
};

} // namespace eventd::runtime::access
