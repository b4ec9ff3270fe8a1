// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "actors/control/runner/engine_probes.hpp"
#include "actors/control/runner/report_reader.hpp"
#include "actors/control/runner/runner.hpp"
#include "actors/control/runner/topic_table.hpp"

namespace eventd::actors {

/// Has SUPERVISOR run the logs and partitions of the shards that this node
/// leads, and tells DIRECTORY about all logs. While this node is `behind`, its
/// logs take events but remove none, because their retention may have changed.
class log_runner : public runner {
public:
  explicit log_runner(controller_core& shared);

  void changed(const stored_object& x, const table_row& before) override;
  void reports(const object_query& what,
               const statistics_handler& then) override;
  void tick() override { probes_.tick(); }
  void end() override { routes_.clear(); }

  result<void> prepare(const resource_kind& kind,
                       json::object& document) override;
  term_task<std::optional<json::object>>
  advance(const table_row& row, const json::object& document) override;
  term_task<edit> plan_move(std::string key, object_request request) override;
  bool is_waiting(const std::string& key) override {
    return topics_.is_checking(key);
  }
  placement where(const stored_object& x) const override;
  std::optional<json::object> status(const status_frame& in,
                                     const json::object& document,
                                     const std::string& problem) override;
  void poll(bool /*wants_all*/) override { topics_.poll(); }
  void forget_reports() override;
  void reloaded() override;
  term_task<> tear_down(const table_row& row) override;

  report_reader<channel_status, atom::chans> reader;

private:
  /// What this node has told DIRECTORY about a log in an engine. An object
  /// that waits for its engine has no log yet, and only a `problem`.
  struct engine_route {
    channel_id id;
    std::vector<channel_info> partitions;
    std::shared_ptr<const topic_plan> plan;
    std::string problem;
    bool is_open = false;
    channel_actor partitioner;
  };

  /// A source with a `retry_window_ms`, whose sink is a log in its namespace.
  struct retrying_source {
    std::string uid;
    std::string log; ///< Empty if the object is no such source.
    int64_t created_ms = 0;
    int64_t window_ms = 0;

    bool operator==(const retrying_source&) const = default;
  };

  void refresh(const std::string& key) override;
  void let_go(shard_id shard) override;
  void open(const log_part& log);
  void shut(const channel_info& x);
  void route(std::string_view namespace_name, const std::string& name);
  channel_actor make_partitioner(const log_part* log, const engine_route& x);
  void subscription_changed(const stored_object& x, const table_row& before);
  void source_changed(const stored_object& x, const table_row& before);
  static retrying_source read_retrying_source(const stored_object* x);
  retrying_sources retrying_sources_of(const log_part& log) const;
  void config_changed(const std::string& key);

  result<const table_row*> twin_of(const resource_kind& kind,
                                   const json::object& document) const;
  result<json::object> choose_engine(const resource_kind& kind,
                                     const json::object& document,
                                     const channel_manifest& wanted) const;
  result<void> give_log(json::object& document, json::object own);
  term_task<> open_on_shards(const channel_info& log, uint32_t count);
  term_task<> close_on_shards(const log_part& log);

  topic_table topics_;
  engine_probes probes_{core, topics_};
  /// What runs here: on which shard, and how.
  std::map<channel_id, std::pair<shard_id, channel_settings>> open_;
  std::map<std::string, engine_route> routes_; ///< By "namespace/name".
  /// By the "namespace/name" of their log, which need not exist, and their uid.
  std::map<std::string, std::map<std::string, retrying_source>> sources_;
  /// Stored objects that are getting a log, which the table does not show yet.
  std::set<std::string> binding_;
};

} // namespace eventd::actors
