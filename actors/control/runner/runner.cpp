// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#include "actors/control/runner/runner.hpp"

#include <algorithm>

namespace eventd::actors {

runner::runner(controller_core& shared, kind_role role, lead_stage needs)
  : core(shared),
    children(shared.supervising, std::bind_front(&runner::spawn, this),
             std::bind_front(&runner::ended, this)),
    role_(role), needs_(needs) {
  core.runners.push_back(this);
}

lead_stage runner::stage_of(shard_id shard) const {
  auto found = stages_.find(shard);
  return found == stages_.end() ? lead_stage::none : found->second;
}

void runner::lead(shard_id shard, lead_stage stage) {
  stages_[shard] = stage;
  if (stage == lead_stage::none)
    let_go(shard);
  else if (leads(shard))
    for (const auto& key : core.keys_by_shard[shard])
      if (const auto* row = core.table.find(key))
        take_over(*row);
}

bool runner::leads_any() const {
  return std::ranges::any_of(
    stages_, [this](const auto& x) { return x.second >= needs_; });
}

bool runner::is_ours(shard_id home, const std::string& node) const {
  return node.empty() ? leads(home)
                      : node == std::to_string(core.wiring.map->self());
}

void runner::take_over(const table_row& row) {
  if (runs(row.object->kind))
    refresh(row.object->key);
}

placement runner::where(const stored_object& x) const {
  return {{core.home_of(x)}};
}

void runner::reports(const object_query&, const statistics_handler& then) {
  then(std::make_shared<object_statistics>());
}

} // namespace eventd::actors
