// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/runner/engine_probes.hpp"

#include <fmt/format.h>

#include "actors/base/host/driver_call.hpp"
#include "actors/cluster/fitness.hpp"

namespace eventd::actors {

namespace {

constexpr uint64_t probe_ticks = 2 * ticks_a_second;

/// A failure counts only after the successes of other nodes have run out. So an
/// engine that goes down for all of them moves no shard.
constexpr uint64_t success_ticks = 2 * probe_ticks;
constexpr uint64_t failure_ticks = 3 * probe_ticks;

} // namespace

void engine_probes::tick() {
  const auto& wiring = core_.wiring;
  if (++ticks_ % probe_ticks != 0 || !wiring.engines
      || !wiring.members.is_cluster())
    return;
  for (auto& [name, known] : probes_)
    known.shards = 0;
  topics_.each_plan([this](const std::string& key, const std::string& origin,
                           const topic_plan& plan) {
    const auto* row = core_.table.find(key);
    if (!row || !row->log || !row->log->engine->has_offsets()
        || plan.access.is_guarded || !plan.problem.empty())
      return;
    auto name = fmt::format("{} ({})", title_of(plan.access.kind), origin);
    auto& known = probes_[name];
    known.shards |= bit_of(shard_id{0}); // Its leader checks the topics.
    for (auto shard : core_.place_of(*row->log).shards)
      known.shards |= bit_of(shard);
    if (!std::exchange(known.is_open, true))
      begin(name, plan);
  });
  std::erase_if(probes_, [](const auto& x) { return x.second.shards == 0; });
  publish();
}

void engine_probes::begin(const std::string& name, topic_plan plan) {
  plan.may_create = false;
  plan.partitions_min = 1;
  auto take = [this, name, began = ticks_](const result<topic_state>& found) {
    auto known = probes_.find(name);
    if (known == probes_.end())
      return;
    auto& own = known->second;
    own.is_open = false;
    // Any other error is an answer about the topic.
    if (found || found.error().reason != "Unreachable") {
      own.reached_tick = ticks_;
      own.failed_tick = 0;
    } else if (own.failed_tick == 0) {
      own.failed_tick = began;
      own.problem = found.error().detail;
    }
  };
  core_.wiring.engines->ensure(std::move(plan), {},
                               answer_in<topic_state>(*core_.self, take));
}

void engine_probes::publish() const {
  auto all = std::make_shared<std::vector<engine_reach>>();
  // An older node would rank the fault differently, and give the shards back.
  auto may_fail = !probes_.empty()
                  && core_.wiring.members.all_speak(feature::engine_reports);
  for (const auto& [name, known] : probes_) {
    if (known.failed_tick == 0 && known.reached_tick != 0
        && ticks_ < known.reached_tick + success_ticks)
      all->push_back({name, known.shards});
    else if (may_fail && known.failed_tick != 0
             && ticks_ >= known.failed_tick + failure_ticks)
      all->push_back({name, known.shards, known.problem});
  }
  core_.wiring.map->set_engines(std::move(all));
}

} // namespace eventd::actors
