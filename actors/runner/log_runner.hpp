// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <optional>
#include <string>

#include "actors/runner/report_reader.hpp"
#include "actors/runner/runner.hpp"

namespace eventd::actors {

/// Has SUPERVISOR run the logs of the shards that this node leads, and tells
/// DIRECTORY about all logs. While this node is `behind`, its logs take events
/// but remove none, because their retention may have changed.
class log_runner : public runner {
public:
  explicit log_runner(controller_core& shared)
    : runner(shared, kind_role::log, lead_stage::behind), reader(shared) {}

  void changed(const stored_object& x, const table_row& before) override;
  void reports(const object_query& what, const figures_handler& then) override;
  result<void> prepare(const resource_kind& kind,
                       json::object& document) override;
  placement where(const stored_object& x) const override;
  std::optional<json::object> status(const status_frame& in,
                                     const json::object& document,
                                     const std::string& problem) override;
  void tear_down(const table_row& row, const done_handler& then) override;

  report_reader<channel_status, atom::chans> reader;

private:
  void refresh(const std::string& key) override;
  void take_over(shard_id shard) override;
  void let_go(shard_id shard) override;
  void open(const log_part& log);

  std::map<channel_id, channel_settings> open_; ///< What runs here, and how.
};

} // namespace eventd::actors
