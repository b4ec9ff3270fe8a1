// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "actors/control/runner/pod_writer.hpp"
#include "actors/control/runner/runner.hpp"
#include "actors/extensions/workload/launch.hpp"
#include "actors/extensions/workload/workload.hpp"

namespace eventd::actors {

/// Runs a WORKLOAD for each object with `read_workload` whose home shard this
/// node leads, or that is bound to this node, and writes its Pods. It also
/// keeps the hosts of all Services that eventd runs.
class workload_runner : public runner {
public:
  explicit workload_runner(controller_core& shared)
    : runner(shared, kind_role::workload, lead_stage::current) {}

  void changed(const stored_object& x, const table_row& before) override;
  void tick() override;
  void rest(shard_id shard, answer_counter& pending) override;
  placement where(const stored_object& x) const override;
  term_task<> tear_down(const table_row& row) override;

  void take(workload_report report);

  /// Ends all instances, and starts no more, because the node stops. `pending`
  /// waits a little for the requests that they have.
  void stop(answer_counter& pending);

private:
  struct child {
    std::string uid;
    std::string key;
    const resource_kind* kind = nullptr;
    std::string namespace_name;
    std::string name;
    std::string node; ///< The node that it is bound to, if any.
    shard_id home;
    std::set<std::string> asked;         ///< What it depends on: see `users_`.
    std::optional<workload_order> order; ///< Empty if it cannot run.
    json::object started; ///< The ContainerSource whose program has run last.
    std::optional<failure> refusal; ///< Why its newest template is not started.
    workload_actor actor;
    bool is_gone = false; ///< It no longer runs on this node.
    pod_writer pods;
    bool is_write_delayed = false; ///< After a failure to write a Pod.
    std::string write_problem;     ///< The last one in the node's log.
  };

  void refresh(const std::string& key) override;
  void take_over(const table_row& row) override;
  void let_go(shard_id shard) override;
  spawned_child spawn(const std::string& uid) override;
  void ended(const std::string& uid,
             const std::optional<caf::error>& why) override;
  void follow(child& x, const json::object& document);
  void halt(child& x, uint64_t drain_ms);
  void remove(const std::string& uid, uint64_t drain_ms);
  void pod_changed(const stored_object& x);
  void write_pods(child& x);
  void write_pods_later(child& x);
  void finish_write(const std::string& uid, const pod_writer::change& what,
                    const result<void>& done);
  source_report first_report(const child& x) const;
  void report_source(const child& x, source_report made);

  // workload_runner_hosts.cpp
  static std::string start_of_host(std::string_view url);
  void note_host(const stored_object& x, const table_row& before);

  // workload_runner_order.cpp
  void note_binding(const stored_object& x, const table_row& before);
  void refresh_users(const std::string& key);
  void depend_on(child& x, std::string key);
  void forget_asked(child& x);
  std::optional<json::object> look_up(child& x, const reference& to);
  result<workload_order> make_order(child& x, const json::object& document);
  result<pool_order> changing_source_pool(child& x,
                                          const json::object& document);
  result<pool_order> source_pool(child& x, const json::object& document);
  result<pool_order> revision_pool(child& x, const history& past,
                                   const revision& of);
  result<pool_order> rolling_pool(child& x, const history& past);
  void add_revisions(child& x, const history& past, workload_order& order);
  transform_order relay_order(child& x, const history& past);
  blueprint make_blueprint(child& x, const json::object& document,
                           const workload_spec& spec);
  void add_unserved(const child& x, const history& past,
                    workload_order& order) const;
  bool choose_port(const child& x, const workload_spec& spec,
                   run_program& launch) const;
  result<bound_sink> find_sink(child& x, const json::object& owner,
                               bool as_image);
  bool must_wait(child& x, const json::object& document);
  std::optional<json::object> binding_of(child& x,
                                         const json::object& document);

  std::map<std::string, child> workloads_;  ///< By uid.
  std::map<std::string, std::string> uids_; ///< By key.
  /// What a workload depends on, and its key. That is the key of an object, a
  /// subject of `binding_index`, or the start of a URL.
  std::set<std::pair<std::string, std::string>> users_;
  /// The key of a Deployment, and that of a `v1` Service that sends to it.
  std::set<std::pair<std::string, std::string>> services_;
  std::shared_ptr<std::atomic<size_t>> processes_
    = std::make_shared<std::atomic<size_t>>(0);
};

} // namespace eventd::actors
