// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "actors/control/runner/report_reader.hpp"
#include "actors/control/runner/runner.hpp"
#include "actors/source/source.hpp"

namespace eventd::actors {

/// Runs the SOURCEs whose home shard this node leads, and those that are bound
/// to this node.
class source_runner : public runner {
public:
  explicit source_runner(controller_core& shared)
    : runner(shared, kind_role::source, lead_stage::current), reader(shared) {}

  void changed(const stored_object& x, const table_row& before) override;
  void tick() override;
  void rest(shard_id shard, answer_counter& pending) override;
  void reports(const object_query& what,
               const statistics_handler& then) override;
  placement where(const stored_object& x) const override;
  bool can_bind() const override { return true; }
  std::optional<json::object> status(const status_frame& in,
                                     const json::object& document,
                                     const std::string& problem) override;
  void poll(bool wants_all) override;
  void forget_reports() override;
  term_task<> tear_down(const table_row& row) override;

  // These handle the messages of `controller_actor` that are about sources.
  void take(source_report report);
  caf::result<std::vector<source_report>> all_reports(bool of_all_nodes);
  caf::result<hook_response> hook(const std::string& key, hook_request request);
  caf::result<inquiry_answer> inquire(const std::string& key,
                                      const inquiry_request& request);
  /// Ends a source for good, and cleans up after it.
  void retire(const std::string& uid, std::function<void()> then);
  /// Stops all sources, because the node stops.
  void stop(answer_counter& pending);

  report_reader<source_report, atom::sources> reader;

private:
  struct child {
    std::string uid;
    std::string key;
    uint64_t mark = 0; ///< A hash of all that its order was made of.
    /// The keys of the objects that it has looked up, found or not.
    std::set<std::string> asked;
    std::optional<source_order> order; ///< Empty if it cannot run.
    std::string node; ///< The node that it is bound to, if any.
    shard_id home;
    /// The last plan that could be read. It is kept while there is no sink.
    std::shared_ptr<const source_plan> plan;
    source_actor actor;
    bool gone = false;                ///< It must not start again.
    std::function<void()> when_ended; ///< Set if it ends for good.
    std::vector<done_handler> when_down;
    source_report report;
  };

  /// What the leader of shard 0 has last heard of a source.
  struct heard_report {
    source_report last;
    uint64_t node = 0; ///< The node that sent it.
    std::string key;
  };

  void refresh(const std::string& key) override;
  void let_go(shard_id shard) override;
  spawned_child spawn(const std::string& uid) override;
  void ended(const std::string& uid,
             const std::optional<caf::error>& why) override;
  void refresh_bindings(const stored_object& x, const table_row& before);
  bool runs_subject(const json::object& binding) const;
  source_context context_of(child& x, const source_order& order,
                            const std::string& sink_uri, const std::string& log,
                            uint64_t& mark);
  void order(child& x, const resource_kind& kind, const json::object& document);
  std::optional<json::object> look_up(child& x, const reference& to,
                                      uint64_t& mark);
  void depend_on(child& x, std::string key);
  std::string choose_log(child& x, const destination& to,
                         const std::string& uri, source_order& made);
  resolution find_dead_letter_sink(child& x, const json::object& source,
                                   const destination& to, uint64_t& mark);
  void forget_asked(const child& x);
  void remove(const std::string& uid);
  void set_report(child& x, source_report report);

  void halt(child& x);
  void halt_for_now(child& x, answer_counter& pending);
  void clean_up(child x, std::function<void()> then);

  // source_runner_erase.cpp
  struct stored_erase;
  caf::result<inquiry_answer> erase_in_position(const child& x,
                                                const erase_selection& what);

  // source_runner_status.cpp
  uint64_t node_of(const json::object& document) const;
  bool may_run_on(const json::object& document, uint64_t node) const;
  void hear(uint64_t node, const std::vector<source_report>& update,
            bool is_complete);
  void hear(uint64_t node, source_report now);

  std::map<std::string, child> sources_;    ///< By uid.
  std::map<std::string, std::string> uids_; ///< By key.
  /// The key of an object, and the uid of a source that has looked it up.
  std::set<std::pair<std::string, std::string>> users_;
  std::map<std::string, heard_report, std::less<>> heard_; ///< By uid.
  int64_t clock_offset_ms_ = 0; ///< The wall clock minus the steady one.
};

} // namespace eventd::actors
