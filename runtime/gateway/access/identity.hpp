// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <limits>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "storage/model/error.hpp"

/// Who asks, and for what. The names are those of Kubernetes. Pure.
namespace eventd::runtime::access {

inline constexpr std::string_view masters_group = "system:masters";
inline constexpr std::string_view account_prefix = "system:serviceaccount:";

struct identity {
  std::string user;
  std::vector<std::string> groups;
  int64_t expires_ms = std::numeric_limits<int64_t>::max(); ///< Since 1970.
  /// If set, the identity is valid only while the ServiceAccount with this uid
  /// exists. If a slash and an id follow, the Secret with its token must exist
  /// too. If a # and a uid follow, that Token must.
  std::string account_uid = {};
  /// If set, the identity may only publish to the log with this key.
  std::string only_sink = {};
  bool is_local = false; ///< A source's, valid only at the plain listener.

  bool is_anonymous() const { return user == "system:anonymous"; }
  bool is_master() const;
};

using identity_ptr = std::shared_ptr<const identity>;

/// Makes an identity, and adds the groups that follow from the user's name.
identity identity_of(std::string user, std::vector<std::string> groups = {});

/// Returns the user name of a ServiceAccount.
std::string account_user(std::string_view namespace_name,
                         std::string_view name);

/// The error for a caller who could not be identified. The reason is only for
/// the audit log.
inline failure unknown_caller(std::string reason) {
  return {ec::unauthorized, std::move(reason)};
}

inline constexpr const char* expired_credential = "Expired";

/// The caller is told this reason, because the credential was genuine.
inline failure expired_caller() {
  return {ec::unauthorized, "the token or certificate has expired",
          because{expired_credential}};
}

/// What a role can allow.
struct action {
  std::string_view verb = {};
  std::string_view group = {};
  std::string_view resource = {}; ///< If empty, only `verb` and `path` count.
  std::string_view subresource = {};
  std::string_view namespace_name = {};
  std::string_view name = {};
  std::string_view path = {};

  friend bool operator==(const action&, const action&) = default;
};

/// Returns an action on the events of the log with this key.
action on_events(std::string_view verb, std::string_view key);

/// Returns an action on the "members" or "calls" of the group "namespace/name".
action on_group(std::string_view verb, std::string_view subresource,
                std::string_view key);

/// Returns a refusal in Kubernetes' words: `User "ann" cannot get resource …`.
std::string cannot(const identity& who, const action& what);

} // namespace eventd::runtime::access
