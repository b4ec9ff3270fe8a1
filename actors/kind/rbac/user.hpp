// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "actors/kind/kind.hpp"

namespace eventd::limits {

/// The permissions of one user, and also its topic permissions. Each node
/// compiles their patterns when the user changes. More are refused.
inline constexpr size_t user_permissions_max = 2'048;

} // namespace eventd::limits

/// The kind AmqpUser: a login with a password, and RabbitMQ's permissions.
/// runtime/gateway/access enforces them. Pure.
namespace eventd::actors {

extern const resource_kind user_kind;

/// The size of a decoded `password_hash`: see
/// runtime/gateway/access/password.hpp.
inline constexpr size_t password_hash_bytes = 53;

/// Patterns for the names of queues and exchanges.
struct vhost_permission {
  std::string vhost;
  std::string configure;
  std::string write;
  std::string read;

  bool operator==(const vhost_permission&) const = default;
};

/// Patterns for the routing keys of one topic exchange.
struct topic_permission {
  std::string vhost;
  std::string exchange;
  std::string write;
  std::string read;

  bool operator==(const topic_permission&) const = default;
};

struct amqp_user {
  std::string name;
  std::string password_hash = {}; ///< If empty, no password is right.
  std::vector<std::string> tags = {};
  bool is_loopback_only = false;
  std::vector<vhost_permission> permissions = {};
  std::vector<topic_permission> topics = {};

  /// Whether it has this tag, or one that includes it in RabbitMQ.
  bool has_tag(std::string_view tag) const;

  bool operator==(const amqp_user&) const = default;
};

amqp_user read_user(const json::object& document);
json::object user_manifest(const amqp_user& user);

/// Returns "default" for "/", and "prod" for both "/prod" and "prod".
std::string namespace_of_vhost(std::string_view vhost);

/// Returns the pattern of a topic permission with {username} and {vhost} filled
/// in. Their values match only themselves.
std::string expand_topic_pattern(std::string pattern, std::string_view user,
                                 std::string_view vhost);

} // namespace eventd::actors
