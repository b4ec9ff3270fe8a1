// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/cluster/self_check.hpp"

#include <algorithm>
#include <cstdlib>
#include <string>
#include <utility>

#include "actors/cluster/shard_map.hpp"

namespace eventd::actors {

namespace {

/// A report is forgotten after so many checks.
constexpr int report_life_checks = 3;
/// A fault is lasting after three checks in a row, or if it keeps being there
/// more than a third of the time. It is forgotten six checks after its end.
constexpr int fault_level_step = 2;
constexpr int fault_level_max = 6;
/// A node is behind if it lacks what others had so many checks ago.
constexpr size_t lag_checks = 3;
/// The links of a node with a wrong MTU stall and recover some seconds apart.
/// During this time, the nodes at their other ends do not blame themselves.
constexpr int64_t stall_grace_checks = 6;
/// The wait for leads doubles between these each time that a fault returns.
constexpr int64_t probation_checks_min = 10;
constexpr int64_t probation_checks_max = 300;

node_fault fault_if(bool is_there, fault_kind kind, std::string message) {
  return {kind, is_there ? all_shards : 0, std::move(message)};
}

/// Returns "shard 3", or "shards 3, 5".
std::string list_of_shards(uint64_t shards) {
  std::string text;
  for (uint32_t i = 0; i < 64; ++i)
    if ((shards & bit_of(shard_id{i})) != 0)
      text += (text.empty() ? "" : ", ") + std::to_string(i);
  return ((shards & (shards - 1)) == 0 ? "shard " : "shards ") + text;
}

} // namespace

void self_check::hear(uint64_t node, node_report report, int64_t steady_ms) {
  peers_[node] = {0, std::max<int64_t>(report.wall_ms, 0) - steady_ms};
  fitness_.reports[node] = std::move(report);
}

cluster_fitness self_check::fitness(std::vector<node_view> nodes) const {
  return {fitness_.self, std::move(nodes), fitness_.reports};
}

const node_report& self_check::check(const node_facts& facts) {
  ++checks_;
  fitness_.nodes = facts.nodes;
  fitness_.reports.erase(fitness_.self);
  forget_silent_peers();
  node_report own{facts.wall_ms, {}, facts.commits, facts.shards_with_leader};
  for (const auto& x : facts.nodes)
    if (x.member && x.node != fitness_.self && fitness_.reaches(x.node))
      own.links.push_back(x.node);
  has_served_ = has_served_ || (facts.is_serving && !own.links.empty());
  own.is_starting = !has_served_;
  own.is_stopping = facts.is_stopping;
  own.free_bytes = facts.free_bytes;
  own.election_ms = facts.election_ms;
  own.usage = facts.usage;
  for (const auto& engine : facts.engines)
    if (engine.problem.empty())
      own.engines.push_back(engine.name);
  for (auto& seen : find_faults(facts))
    own.faults.push_back(follow(std::move(seen)));
  own.faults.push_back(probation());
  std::erase_if(own.faults, [](const node_fault& x) { return x.shards == 0; });
  return fitness_.reports[fitness_.self] = std::move(own);
}

void self_check::forget_silent_peers() {
  for (auto& [node, x] : peers_) {
    auto view = std::ranges::find(fitness_.nodes, node, &node_view::node);
    if (++x.silent_checks > report_life_checks || view == fitness_.nodes.end()
        || !view->connected)
      fitness_.reports.erase(node);
  }
  std::erase_if(peers_, [this](const auto& x) {
    return !fitness_.reports.contains(x.first);
  });
}

/// Returns one of each kind, the worst first. An absent one has no shards.
std::vector<node_fault> self_check::find_faults(const node_facts& facts) {
  auto is_stalled = std::ranges::any_of(facts.nodes, [this](const auto& x) {
    return x.node == fitness_.self && x.disk == disk_state::stalled;
  });
  return {
    fault_if(facts.has_diverged, fault_kind::diverged,
             std::string{why_diverged}),
    {fault_kind::rolled_back, facts.rolled_back_shards,
     "its disk was rolled back, so its vote does not count in "
       + list_of_shards(facts.rolled_back_shards)
       + " until it has caught up; for that, the other nodes must be running, "
         "with version 0.13.0 or newer"},
    fault_if(is_stalled, fault_kind::stalled_disk, "its disk is stalled"),
    fault_if(facts.is_disk_full, fault_kind::full_disk, "its disk is full"),
    find_lag(facts),
    find_missing_links(),
    {fault_kind::damage, facts.damaged_shards,
     "its replica of " + list_of_shards(facts.damaged_shards) + " is damaged"},
    find_missing_engines(facts),
    find_clock_skew(facts),
    fault_if(facts.is_cordoned, fault_kind::cordoned, "it is cordoned"),
  };
}

/// A clock is right if most nodes agree with it. In a tie, it is right if it
/// was before and has not been set since.
node_fault self_check::find_clock_skew(const node_facts& facts) {
  auto epoch_ms = facts.wall_ms - facts.steady_ms;
  size_t far = 0;
  std::string message;
  for (const auto& [node, x] : peers_)
    if (auto skew_ms = std::abs(x.epoch_ms - epoch_ms);
        skew_ms > clock_skew_ms_max) {
      ++far;
      message = "its clock is " + std::to_string((skew_ms + 500) / 1'000)
                + (x.epoch_ms > epoch_ms ? " s behind" : " s ahead of")
                + " that of node " + std::to_string(node);
    }
  auto near = 1 + peers_.size() - far;
  if (near > far && !peers_.empty())
    confirmed_epoch_ms_ = epoch_ms;
  else if (near < far)
    confirmed_epoch_ms_.reset();
  auto is_confirmed
    = confirmed_epoch_ms_
      && std::abs(epoch_ms - *confirmed_epoch_ms_) <= clock_skew_ms_max;
  if (!facts.knows_time)
    message.append("; ").append(why_time_is_unknown);
  return fault_if(far > 0 && !(is_confirmed && facts.knows_time),
                  fault_kind::clock, std::move(message));
}

/// A node that nobody reaches is dead, which is not the fault of this one. If
/// the link to it has stalled, it is alive, and the fault lies with the node
/// that has no links left.
node_fault self_check::find_missing_links() {
  node_fault fault{fault_kind::link, 0, "it has no link to node "};
  auto is_alone = std::ranges::none_of(fitness_.nodes, [this](const auto& x) {
    return x.member && x.node != fitness_.self && fitness_.reaches(x.node);
  });
  auto has_stalled = false;
  for (const auto& x : fitness_.nodes) {
    auto has_link = [&](const auto& report) {
      return std::ranges::count(report.second.links, x.node) > 0;
    };
    auto is_missing = x.member && !fitness_.reaches(x.node);
    auto& checks = unlinked_checks_[x.node];
    checks = is_missing && std::ranges::any_of(fitness_.reports, has_link)
               ? checks + 1
               : 0;
    if (checks <= (x.has_stalled ? stall_grace_checks : 0)
        && !(is_missing && x.has_stalled && is_alone))
      continue;
    has_stalled = has_stalled || x.has_stalled;
    fault.shards = all_shards;
    fault.message += (fault.count++ > 0 ? " or " : "") + std::to_string(x.node);
  }
  if (has_stalled)
    fault.message += stall_advice;
  return fault;
}

/// An engine that no node reaches is down, which is not the fault of this one.
node_fault self_check::find_missing_engines(const node_facts& facts) const {
  node_fault fault{fault_kind::engine};
  for (const auto& engine : facts.engines) {
    auto other = std::ranges::find_if(fitness_.reports, [&](const auto& x) {
      return std::ranges::count(x.second.engines, engine.name) > 0;
    });
    if (engine.problem.empty() || other == fitness_.reports.end())
      continue;
    fault.shards |= engine.shards;
    fault.message += (fault.count++ > 0 ? "; " : "")
                     + ("it cannot reach " + engine.name) + ", but node "
                     + std::to_string(other->first) + " can: " + engine.problem;
  }
  return fault;
}

node_fault self_check::find_lag(const node_facts& facts) {
  node_fault fault{fault_kind::behind};
  if (peers_.empty())
    return fault;
  if (commits_of_others_.size() == lag_checks)
    commits_of_others_.pop_front();
  auto& newest = commits_of_others_.emplace_back(facts.commits.size());
  uint64_t lacking = 0;
  for (uint32_t i = 0; i < newest.size(); ++i) {
    for (const auto& [node, report] : fitness_.reports)
      if (i < report.commits.size())
        newest[i] = std::max(newest[i], report.commits[i]);
    if (facts.commits[i] >= std::min(commits_of_others_.front()[i], newest[i]))
      continue;
    fault.shards |= bit_of(shard_id{i});
    lacking
      += newest[i] - std::clamp(facts.copied[i], facts.commits[i], newest[i]);
  }
  fault.message = "it is behind by " + std::to_string(lacking)
                  + (lacking == 1 ? " log entry in " : " log entries in ")
                  + list_of_shards(fault.shards);
  if (lacking == 0)
    fault.message = "it is behind, and is receiving a snapshot of "
                    + list_of_shards(fault.shards);
  // Without the objects, it could not run any shard.
  if ((fault.shards & bit_of(shard_id{0})) != 0)
    fault.shards = all_shards;
  return fault;
}

node_fault self_check::follow(node_fault seen) {
  // A cordon is no accident, a stall has lasted for seconds by definition, and
  // the worse faults are proven.
  if (seen.kind == fault_kind::cordoned
      || rank_of(seen.kind) >= rank_of(fault_kind::stalled_disk)) {
    seen.is_lasting = true;
    return seen;
  }
  // Every restart makes a node lag, so that is forgiven at once.
  auto is_remembered = seen.kind != fault_kind::behind;
  auto& [last, level] = histories_[static_cast<size_t>(seen.kind)];
  if (seen.shards == 0) {
    level = is_remembered ? std::max(level - 1, 0) : 0;
    if (level == 0 || !last.is_lasting)
      last = {};
    last.is_over = true;
    return last;
  }
  level = std::min(level + fault_level_step, fault_level_max);
  seen.is_lasting = last.is_lasting || level == fault_level_max;
  if (seen.is_lasting && is_remembered) {
    auto sound_checks = checks_ - std::exchange(last_faulty_check_, checks_);
    if (sound_checks > 2 * probation_checks_max)
      probation_checks_ = 0;
    else if (sound_checks > fault_level_max)
      probation_checks_ = std::clamp(
        2 * probation_checks_, probation_checks_min, probation_checks_max);
  }
  return last = std::move(seen);
}

node_fault self_check::probation() {
  auto sound_checks = checks_ - last_faulty_check_;
  if (sound_checks >= fault_level_max && sound_checks < probation_checks_)
    return {.kind = fault_kind::unproven,
            .shards = all_shards,
            .message
            = "it was degraded repeatedly, and may regain leadership in "
              + std::to_string(probation_checks_ - sound_checks) + " s",
            .is_lasting = true,
            .is_over = true};
  return fault_if(peers_.empty(), fault_kind::unproven,
                  "it has not compared itself with another node yet");
}

} // namespace eventd::actors
