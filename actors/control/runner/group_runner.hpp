// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <string>

#include "actors/control/runner/runner.hpp"

namespace eventd::actors {

/// Runs the GROUPs whose shard this node leads.
class group_runner : public runner {
public:
  explicit group_runner(controller_core& shared)
    : runner(shared, kind_role::group, lead_stage::elected) {}

  void changed(const stored_object& x, const table_row& before) override;
  void rest(shard_id shard, answer_counter& pending) override;
  void reports(const object_query& what,
               const statistics_handler& then) override;
  term_task<> tear_down(const table_row& row) override;

private:
  struct child {
    std::string uid;
    shard_id home;
  };

  void refresh(const std::string& key) override;
  void let_go(shard_id shard) override;
  spawned_child spawn(const std::string& key) override;
  void stop(const std::string& key);

  std::map<std::string, child> groups_; ///< By key.
};

} // namespace eventd::actors
