// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <memory>
#include <span>

#include "actors/base/text/name_pattern.hpp"
#include "actors/kind/queues/queues.hpp"

namespace eventd::limits {

/// The policies of a namespace. A new queue may be compared with all. More are
/// refused.
inline constexpr size_t policies_max = 1'024;

/// After so many patterns that are too costly for a name, no other is tried.
inline constexpr size_t costly_patterns_max = 3;

/// A queue remembers so many TTLs of its policies. Beyond that, the two oldest
/// become one, with the longer TTL.
inline constexpr size_t ttl_periods_max = 8;

} // namespace eventd::limits

/// The kind QueuePolicy, and how policies and arguments combine. Pure.
namespace eventd::actors {

extern const resource_kind queue_policy_kind;

/// The bits of a set.
namespace policy_targets {
inline constexpr unsigned classic = 1;
inline constexpr unsigned quorum = 2;
inline constexpr unsigned exchanges = 4;
inline constexpr unsigned queues = classic | quorum;
inline constexpr unsigned all = queues | exchanges;
} // namespace policy_targets

struct queue_policy {
  name_pattern pattern;
  std::string pattern_text;
  std::string name = {}; ///< As in RabbitMQ.
  std::string object_name = {};
  std::string apply_to = {};
  /// `apply_to` without the types of queues that lack one of its keys.
  unsigned targets = 0;
  int64_t priority = 0;
  json::object definition = {};
  bool is_operator = false;
  // From the definition:
  std::optional<std::string> dead_letter_exchange = {};
  std::optional<std::string> dead_letter_key = {};
  std::optional<std::string> alternate = {};
};

using policy_ptr = std::shared_ptr<const queue_policy>;

/// A policy and an operator policy may have the same name.
std::string policy_object_name(std::string_view name, bool is_operator);

/// @errors `ec::invalid_resource`
result<queue_policy> read_policy(const json::object& document);

/// Checks one key of a policy's definition. @errors `ec::invalid_resource`
result<void> check_policy_key(std::string_view key, const json::value& value);

/// Whether `x` wins if both match.
bool outranks(const policy_ptr& x, const policy_ptr& y);

/// The policies of one queue or exchange.
struct policy_choice {
  policy_ptr policy = {};
  policy_ptr operator_policy = {};
  std::vector<policy_ptr> too_costly = {}; ///< They count as not matching.
  uint64_t since_ms = 0;                   ///< When this node has chosen them.

  /// Returns the definitions of both, merged.
  json::object definition() const;

  /// Whether a version of this object is among them.
  bool mentions(std::string_view object_name) const;
};

/// @param ranked in the order of `outranks`
/// @param type one of the `policy_targets`
policy_choice choose_policies(std::span<const policy_ptr> ranked,
                              std::string_view name, unsigned type);

inline unsigned policy_type_of(const queue_spec& x) {
  return x.is_quorum() ? policy_targets::quorum : policy_targets::classic;
}

/// Returns the keys of a definition that may drop messages. They have no effect
/// on a protected queue.
std::vector<std::string> keys_that_drop(const json::object& definition);

/// Returns the settings that are in effect, with the names of arguments.
json::object settings_with(const queue_spec& queue,
                           const policy_choice& chosen);

/// Returns why the dead letter strategy in these settings has no effect, or an
/// empty text.
std::string_view why_strategy_is_ignored(const json::object& settings);

/// The same as rules.
queue_rules rules_with(const queue_spec& queue, const policy_choice& chosen);

/// A message keeps the TTL that the policies had when it was stored. So the
/// status of a Queue remembers these in `status.eventd.policyTtls`.
std::vector<ttl_period> read_policy_ttls(const json::object& document);
json::array policy_ttls_with(const queue_spec& queue,
                             const policy_choice& chosen);

} // namespace eventd::actors
