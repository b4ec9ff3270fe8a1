// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/kind/queues/policy.hpp"

#include <algorithm>

#include "actors/base/protocol/queues.hpp"
#include "actors/kind/messaging/channel.hpp"

namespace eventd::actors {

namespace {

namespace policy_parts {

using namespace policy_targets;

constexpr object_schema spec({
  {"name", &schemas::text,
   "The name in RabbitMQ's API, if it differs from metadata.name."},
  {"pattern", &schemas::text,
   "A regular expression for names in AMQP. It is not anchored."},
  {"applyTo", &schemas::text,
   "all (the default), queues, classic_queues, quorum_queues or exchanges."},
  {"priority", &schemas::integer,
   "Of the matching policies, only the one with the highest priority applies."},
  {"definition", &schemas::open_object,
   "The settings: arguments without x-, such as max-length."},
  {"operator", &schemas::boolean,
   "An operator policy sets limits on top of the other policy of a queue."},
});

constexpr object_schema status({
  {"conditions", &shapes::conditions,
   "Whether the exchanges that it names exist."},
  shapes::applied_generation,
  {"eventd", &schemas::open_object,
   "What it applies to, and what has no effect."},
});

constexpr shapes::spec_and_status whole(spec, "The policy, as in RabbitMQ.",
                                        status);

constexpr auto columns = std::to_array<column>({
  name_column,
  {"Pattern", "spec.pattern", "The names that it matches."},
  {"Priority", "spec.priority", "The highest one wins."},
  {"Queues", "status.eventd.queues", "The queues that it applies to."},
  {"Exchanges", "status.eventd.exchanges", "The exchanges that it applies to."},
  {"Problem", "status.eventd.problem", "Why it does not apply to some names."},
  age_column,
  ready_column,
  reason_column,
});

struct policy_word {
  std::string_view name;
  /// As in RabbitMQ, the whole policy passes over the other targets.
  unsigned targets = all;
  std::string_view why_ignored = {};
};

constexpr auto scopes = std::to_array<policy_word>({{"all", all},
                                                    {"queues", queues},
                                                    {"classic_queues", classic},
                                                    {"quorum_queues", quorum},
                                                    {"exchanges", exchanges},
                                                    {"streams", 0}});

constexpr auto replicated = "every durable queue is on all nodes";
constexpr auto one_storage = "eventd stores all queues in the same way";
constexpr auto no_streams = "eventd has no streams";
constexpr auto no_federation = "eventd has no federation";

constexpr auto keys = std::to_array<policy_word>({
  {"alternate-exchange"},
  {"consumer-timeout"},
  {"dead-letter-exchange"},
  {"dead-letter-routing-key"},
  {"delivery-limit", all & ~classic},
  {"expires"},
  {"max-length"},
  {"max-length-bytes"},
  {"message-ttl"},
  {"overflow"},
  {"dead-letter-strategy", all & ~classic},
  {"max-in-memory-length", all & ~classic, one_storage},
  {"max-in-memory-bytes", all & ~classic, one_storage},
  {"queue-mode", all & ~quorum, one_storage},
  {"queue-version", all, one_storage},
  {"queue-leader-locator", all, replicated},
  {"queue-master-locator", all & ~quorum, replicated},
  {"target-group-size", all & ~classic, replicated},
  {"ha-mode", all & ~quorum, replicated},
  {"ha-params", all & ~quorum, replicated},
  {"ha-sync-mode", all & ~quorum, replicated},
  {"ha-sync-batch-size", all, replicated},
  {"ha-promote-on-shutdown", all & ~quorum, replicated},
  {"ha-promote-on-failure", all & ~quorum, replicated},
  {"max-age", exchanges, no_streams},
  {"initial-cluster-size", exchanges, no_streams},
  {"stream-max-segment-size-bytes", exchanges, no_streams},
  {"stream-filter-size-bytes", all, no_streams},
  {"federation-upstream", all, no_federation},
  {"federation-upstream-set", all, no_federation},
  {"federation-upstream-pattern", all, no_federation},
});

const policy_word* find_word(std::span<const policy_word> words,
                             std::string_view name) {
  auto found = std::ranges::find(words, name, &policy_word::name);
  return found == words.end() ? nullptr : &*found;
}

/// A value is valid if a queue would take it as an argument.
void check_value(strict_reader& from, std::string_view key,
                 const json::value& value) {
  json::object arguments{{"x-dead-letter-exchange", ""}};
  arguments["x-" + std::string{key}] = value;
  if (value.is_null())
    from.refuse(key, "must have a value");
  else if (auto rules = read_queue_rules(arguments, ""); !rules)
    from.refuse(
      key, rules.error().detail.substr(rules.error().detail.find(": ") + 2));
}

void check_key(strict_reader& from, std::string_view key,
               const json::value& value) {
  const auto* known = find_word(keys, key);
  if (!known)
    from.refuse(key, "is not a setting that a policy can have");
  else if (known->why_ignored.empty() && key != strategy_argument.substr(2))
    check_value(from, key, value);
}

void read_definition(strict_reader from, queue_policy& policy) {
  if (policy.definition.empty())
    from.refuse("must not be empty");
  for (const auto& [key, value] : policy.definition) {
    check_key(from, key, value);
    if (const auto* known = find_word(keys, key))
      policy.targets &= known->targets;
  }
  policy.dead_letter_exchange = read_short_string(from, "dead-letter-exchange");
  policy.dead_letter_key = read_short_string(from, "dead-letter-routing-key");
  policy.alternate = read_short_string(from, "alternate-exchange");
  if (policy.is_operator
      && (policy.dead_letter_exchange || policy.dead_letter_key
          || policy.alternate))
    from.refuse("an operator policy only sets limits, and routes no messages");
}

result<void> admit_policy(const json::object& given, const json::object*) {
  auto policy = read_policy(given);
  return policy ? result<void>{} : policy.error();
}

std::vector<std::string> warn(const json::object& document) {
  auto policy = read_policy(document);
  if (!policy)
    return {};
  auto scope = find_word(scopes, policy->apply_to)->targets;
  std::vector<std::string> warnings;
  for (const auto& x : policy->definition) {
    const auto& key = *find_word(keys, x.key());
    auto path = path_to("spec.definition", key.name);
    auto is_for_queues = key.name != "alternate-exchange";
    if (!key.why_ignored.empty())
      warnings.push_back(path
                         + " has no effect: " + std::string{key.why_ignored});
    else if ((scope & (is_for_queues ? queues : exchanges)) == 0)
      warnings.push_back(path + " has no effect on " + policy->apply_to);
    else if (key.name == strategy_argument.substr(2)
             && x.value() != "at-most-once" && x.value() != "at-least-once")
      warnings.push_back(
        path + " has no effect: it must be at-most-once or at-least-once");
    if (auto lost = scope & ~key.targets; lost != 0)
      warnings.push_back(
        path + " keeps the whole policy from applying to "
        + std::string{
          std::ranges::find(scopes, lost, &policy_word::targets)->name});
  }
  return warnings;
}

std::vector<reference> refers_to(const json::object& document) {
  std::vector<reference> channels;
  for (const auto* key : {"dead-letter-exchange", "alternate-exchange"})
    if (auto name = string_at(object_at(document, "spec.definition"), key);
        !name.empty())
      channels.push_back(
        {channel_kind.api_version(), "Channel",
         std::string{string_at(document, "metadata.namespace")},
         object_name_for(from_stored(name))});
  return channels;
}

} // namespace policy_parts

} // namespace

std::string policy_object_name(std::string_view name, bool is_operator) {
  return object_name_for(name) + (is_operator ? ".operator" : "");
}

result<void> check_policy_key(std::string_view key, const json::value& value) {
  std::optional<failure> problem;
  json::object definition{{key, value}};
  strict_reader from{definition, "", problem};
  policy_parts::check_key(from, key, value);
  return problem ? *problem : result<void>{};
}

result<queue_policy> read_policy(const json::object& document) {
  std::optional<failure> problem;
  auto spec = strict_reader{document, "", problem}.object("spec");
  auto text = spec.string("pattern");
  if (!text)
    return invalid_field("spec.pattern", "is required");
  auto pattern = name_pattern::compile(*text);
  if (!pattern)
    return invalid_field("spec.pattern", pattern.error().detail);
  queue_policy policy{*pattern, *text};
  policy.object_name = string_at(document, "metadata.name");
  policy.name = read_short_string(spec, "name").value_or(policy.object_name);
  policy.priority = spec.integer("priority").value_or(0);
  policy.is_operator = is_true_at(document, "spec.operator");
  policy.apply_to = spec.string("applyTo").value_or("all");
  if (const auto* scope = find_word(policy_parts::scopes, policy.apply_to))
    policy.targets = scope->targets;
  else
    spec.refuse(
      "applyTo",
      "must be all, queues, classic_queues, quorum_queues or exchanges");
  policy.definition = object_at(document, "spec.definition");
  policy_parts::read_definition(spec.object("definition"), policy);
  if (problem)
    return *problem;
  return policy;
}

const resource_kind queue_policy_kind{
  .group = "eventd.dev",
  .version = "v1",
  .name = "QueuePolicy",
  .plural = "queuepolicies",
  .about = "Gives settings to the queues and exchanges whose names match.",
  .since = feature::amqp_management,
  .fields = &policy_parts::whole,
  .columns = policy_parts::columns,
  .admit = policy_parts::admit_policy,
  .warn = policy_parts::warn,
  .refers_to = policy_parts::refers_to,
  .configures_others = true,
};

} // namespace eventd::actors
