// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/runner/policy_runner.hpp"

#include <algorithm>

#include <boost/json/serialize.hpp>

#include "actors/kind/messaging/channel.hpp"

namespace eventd::actors {

namespace {

constexpr int64_t policy_turn_ms = 5;

/// A status names so many targets in each list, and counts all.
constexpr size_t policy_examples_max = 10;

/// Calls `visit` with the targets of a namespace whose keys follow `after`.
/// @returns false as soon as `visit` does
bool visit_targets(const queue_runner& queues, std::string_view space,
                   const std::string& after, const auto& visit) {
  const auto& all = queues.targets();
  for (const auto* kind : {&channel_kind, &queue_kind}) {
    auto prefix = kind->key(space, "");
    for (auto i = all.upper_bound(std::max(prefix, after));
         i != all.end() && i->first.starts_with(prefix); ++i)
      if (!visit(i->first, *i->second))
        return false;
  }
  return true;
}

struct policy_tally {
  uint64_t queues = 0;
  uint64_t exchanges = 0;
  uint64_t too_costly = 0;
  json::array applies_to;
  json::array too_costly_for;

  void add(const route_target& x, bool applies) {
    ++(!applies ? too_costly : x.queue ? queues : exchanges);
    if (auto& names = applies ? applies_to : too_costly_for;
        names.size() < policy_examples_max)
      names.emplace_back(to_stored(x.spec().name));
  }

  json::object statistics() const {
    json::object own{{"queues", queues}, {"exchanges", exchanges}};
    own["appliesTo"] = applies_to;
    if (too_costly > 0) {
      own["problem"] = "the pattern is too costly for "
                       + std::to_string(too_costly) + " of the names";
      own["tooCostlyFor"] = too_costly_for;
    }
    return own;
  }
};

/// By the name of the object.
using policy_tallies = std::map<std::string_view, policy_tally>;

policy_tallies tally_policies(const queue_runner& queues,
                              std::string_view space) {
  policy_tallies all;
  visit_targets(queues, space, "", [&](const auto&, const route_target& x) {
    for (const auto& policy : {x.policies.policy, x.policies.operator_policy})
      if (policy)
        all[policy->object_name].add(x, true);
    for (const auto& policy : x.policies.too_costly)
      all[policy->object_name].add(x, false);
    return true;
  });
  return all;
}

} // namespace

void policy_runner::changed(const stored_object& x, const table_row&) {
  if (!runs(x.kind))
    return;
  auto document = document_in(core.table.find_live(x.key));
  auto spec = document ? object_at(*document, "spec") : json::object{};
  auto has_changed = std::exchange(specs_[x.key], spec) != spec;
  if (!document)
    specs_.erase(x.key);
  if (!has_changed)
    return;
  sweep change{std::string{x.namespace_name()}, std::string{x.name()}, {}};
  auto& ranked = queues_.policies[change.space];
  std::erase_if(ranked,
                [&](const auto& y) { return y->object_name == x.name(); });
  if (auto policy = document ? read_policy(*document) : document.error()) {
    change.policy = std::make_shared<queue_policy>(std::move(*policy));
    ranked.insert(std::ranges::upper_bound(ranked, change.policy, outranks),
                  change.policy);
  }
  if (ranked.empty())
    queues_.policies.erase(change.space);
  sweeps_.erase(x.key);
  // At a start, objects come in the order of their keys: exchanges, policies,
  // and then queues. So no message meets a target that lacks its policy.
  if (carry_on(change, core.table.is_reloading()
                         ? INT64_MAX
                         : steady_ms() + policy_turn_ms))
    return;
  sweeps_[x.key] = std::move(change);
  if (!has_next_turn_)
    take_turn();
}

bool policy_runner::carry_on(sweep& x, int64_t end_ms) {
  auto visit = [&](const std::string& key, const route_target& target) {
    if (target.policies.mentions(x.object_name)
        || (x.policy && (x.policy->targets & target.policy_type()) != 0
            && x.policy->pattern.matches(target.spec().name).value_or(true)))
      queues_.choose_again(key);
    x.done = key;
    return steady_ms() < end_ms;
  };
  return visit_targets(queues_, x.space, x.done, visit);
}

/// Sweeps take turns, so that a costly one holds up no other.
void policy_runner::take_turn() {
  has_next_turn_ = !sweeps_.empty();
  if (!has_next_turn_)
    return;
  auto next = sweeps_.upper_bound(last_swept_);
  if (next == sweeps_.end())
    next = sweeps_.begin();
  last_swept_ = next->first;
  if (carry_on(next->second, steady_ms() + policy_turn_ms))
    sweeps_.erase(next);
  core.after_supervisor([this] { take_turn(); });
}

result<void> policy_runner::prepare(const resource_kind& kind,
                                    json::object& document) {
  auto space = string_at(document, "metadata.namespace");
  if (core.table.rows(kind.key(space, "")).size() < limits::policies_max)
    return {};
  return failure{ec::too_many, "the namespace has "
                                 + std::to_string(limits::policies_max)
                                 + " policies already; remove some first"};
}

/// Any shard may have one of its queues.
placement policy_runner::where(const stored_object&) const {
  placement everywhere;
  for (shard_id i; i.value < core.wiring.shards.size(); ++i)
    everywhere.shards.insert(i);
  return everywhere;
}

std::optional<json::object> policy_runner::status(const status_frame& in,
                                                  const json::object& document,
                                                  const std::string&) {
  auto policy = read_policy(document);
  if (!policy)
    return {};
  condition exist{"ExchangesExist", condition_status::yes};
  for (const auto& name : {policy->dead_letter_exchange.value_or(""),
                           policy->alternate.value_or("")})
    if (!name.empty()
        && !core.wiring.queues->routes.exchange(
          string_at(document, "metadata.namespace"), name))
      exist = {exist.type, condition_status::no, "ExchangeNotFound",
               "there is no exchange '" + to_stored(name) + "'"};
  computed_status facts{{exist}, {}};
  if (auto all = in.kind.warn(document); !all.empty())
    ensure_object(facts.status["eventd"])["warnings"]
      = json::array(all.begin(), all.end());
  return status_of(in, std::move(facts), {});
}

void policy_runner::reports(const object_query& what,
                            const statistics_handler& then) {
  auto statistics = std::make_shared<object_statistics>();
  std::map<std::string_view, policy_tallies> by_space;
  for (const auto& x :
       what.chosen.empty() ? core.table.list(what) : what.chosen) {
    auto [tallies, is_new] = by_space.try_emplace(x->namespace_name());
    if (is_new)
      tallies->second = tally_policies(queues_, x->namespace_name());
    auto own = tallies->second[x->name()].statistics();
    if (is_waiting(x->key))
      own.emplace("problem", "it is still being applied");
    statistics->queues[uid_in(*x)] = json::serialize(own);
  }
  then(statistics);
}

} // namespace eventd::actors
