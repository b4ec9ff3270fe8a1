// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// How the arguments of a queue and its policies become its settings.

#include <algorithm>

#include "actors/kind/queues/policy.hpp"

namespace eventd::actors {

namespace {

/// Of two limits, the lower one wins. -1 means that there is no limit.
void merge_setting(json::value& own, const json::value& other,
                   bool other_text_wins) {
  if (own.is_int64() && other.is_int64()
        ? static_cast<uint64_t>(other.get_int64())
            < static_cast<uint64_t>(own.get_int64())
        : own.is_null() || other_text_wins)
    own = other;
}

std::vector<ttl_period> ttl_periods_with(const queue_spec& queue,
                                         const policy_choice& chosen) {
  if (queue.is_protected)
    return {};
  auto definition = chosen.definition();
  auto ttl_ms = definition.contains("message-ttl")
                  ? number_at(definition, "message-ttl")
                  : UINT64_MAX;
  auto periods = queue.policy_ttls;
  if (ttl_ms != (periods.empty() ? UINT64_MAX : periods.back().ttl_ms))
    periods.push_back({chosen.since_ms, ttl_ms});
  if (periods.size() > limits::ttl_periods_max) {
    periods[0].ttl_ms = std::max(periods[0].ttl_ms, periods[1].ttl_ms);
    periods.erase(periods.begin() + 1);
  }
  return periods;
}

} // namespace

bool outranks(const policy_ptr& x, const policy_ptr& y) {
  return std::tie(y->priority, x->object_name)
         < std::tie(x->priority, y->object_name);
}

json::object policy_choice::definition() const {
  auto merged = policy ? policy->definition : json::object{};
  if (operator_policy)
    for (const auto& [key, value] : operator_policy->definition)
      merge_setting(merged[key], value, true);
  return merged;
}

bool policy_choice::mentions(std::string_view object_name) const {
  auto is_it
    = [&](const policy_ptr& x) { return x && x->object_name == object_name; };
  return is_it(policy) || is_it(operator_policy)
         || std::ranges::any_of(too_costly, is_it);
}

policy_choice choose_policies(std::span<const policy_ptr> ranked,
                              std::string_view name, unsigned type) {
  policy_choice chosen;
  size_t costly_of_operator = 0;
  size_t costly_of_others = 0;
  for (const auto& x : ranked) {
    auto& winner = x->is_operator ? chosen.operator_policy : chosen.policy;
    // Ordinary policies must not keep the operator's from being tried.
    auto& costly = x->is_operator ? costly_of_operator : costly_of_others;
    if (winner || (x->targets & type) == 0
        || costly == limits::costly_patterns_max)
      continue;
    if (auto matches = x->pattern.matches(name); !matches) {
      chosen.too_costly.push_back(x);
      ++costly;
    } else if (*matches) {
      winner = x;
    }
  }
  return chosen;
}

std::vector<std::string> keys_that_drop(const json::object& definition) {
  std::vector<std::string> keys;
  for (const auto* key : {"expires", "message-ttl", "max-length",
                          "max-length-bytes", "delivery-limit"})
    if (const auto* value = definition.if_contains(key); value && *value != -1)
      keys.emplace_back(key);
  if (string_at(definition, "overflow") == "drop-head")
    keys.emplace_back("overflow");
  return keys;
}

json::object settings_with(const queue_spec& queue,
                           const policy_choice& chosen) {
  auto definition = chosen.definition();
  if (queue.is_protected)
    for (const auto& key : keys_that_drop(definition))
      definition.erase(key);
  if (queue.is_tap) // A reader must not fill the queues of others.
    definition.erase("dead-letter-exchange");
  json::object settings;
  for (auto key : queue_arguments) {
    if (const auto* own = queue.arguments.if_contains(key);
        own && !own->is_null())
      settings[key] = *own;
    if (const auto* other = definition.if_contains(key.substr(2)))
      merge_setting(settings[key], *other,
                    key == "x-overflow" && queue.is_quorum());
  }
  if (queue.is_protected)
    settings.erase("x-expires");
  if (!settings.contains("x-dead-letter-exchange"))
    settings.erase("x-dead-letter-routing-key");
  else if (queue.declared.has_quorum_order)
    settings.emplace("x-delivery-limit", int64_t{limits::quorum_returns_max});
  return settings;
}

std::string_view why_strategy_is_ignored(const json::object& settings) {
  auto strategy = string_at(settings, strategy_argument);
  if (!settings.contains(strategy_argument) || strategy == "at-most-once")
    return {};
  if (strategy != "at-least-once")
    return "it must be at-most-once or at-least-once";
  if (!settings.contains("x-dead-letter-exchange"))
    return "it needs a dead letter exchange";
  // Only reject-publish keeps held letters within a length limit.
  if ((settings.contains("x-max-length")
       || settings.contains("x-max-length-bytes"))
      && string_at(settings, "x-overflow") != "reject-publish")
    return "with a length limit, it needs the overflow reject-publish";
  return {};
}

queue_rules rules_with(const queue_spec& queue, const policy_choice& chosen) {
  auto settings = settings_with(queue, chosen);
  auto rules = read_queue_rules(settings, "").value(); // Each value is checked.
  rules.shows_delivery_count = rules.delivery_limit || queue.is_quorum();
  rules.has_quorum_order = queue.declared.has_quorum_order;
  rules.holds_dead_letters
    = string_at(settings, strategy_argument) == "at-least-once"
      && why_strategy_is_ignored(settings).empty();
  rules.slows_returns
    = rules.has_quorum_order && !settings.contains("x-delivery-limit");
  rules.ttl_periods = ttl_periods_with(queue, chosen);
  if (!rules.ttl_periods.empty())
    rules.ttl_periods.emplace(rules.ttl_periods.begin());
  for (auto& x : rules.ttl_periods)
    x.ttl_ms = std::min(x.ttl_ms, queue.declared.ttl_ms.value_or(UINT64_MAX));
  return rules;
}

std::vector<ttl_period> read_policy_ttls(const json::object& document) {
  std::vector<ttl_period> periods;
  for (const auto* x : objects_at(document, "status.eventd.policyTtls"))
    periods.push_back({number_at(*x, "sinceMs"), x->contains("ttlMs")
                                                   ? number_at(*x, "ttlMs")
                                                   : UINT64_MAX});
  return periods;
}

json::array policy_ttls_with(const queue_spec& queue,
                             const policy_choice& chosen) {
  json::array list;
  for (auto [since_ms, ttl_ms] : ttl_periods_with(queue, chosen)) {
    json::object period{{"sinceMs", since_ms}};
    if (ttl_ms != UINT64_MAX)
      period["ttlMs"] = ttl_ms;
    list.push_back(std::move(period));
  }
  return list;
}

} // namespace eventd::actors
