// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "actors/extensions/workload/handover.hpp"
#include "actors/extensions/workload/transform_relay.hpp"
#include "actors/kind/workloads/traffic.hpp"

namespace eventd::actors {

/// What a WORKLOAD has to run.
struct workload_order {
  std::string title; ///< "Service default/hello", for messages.
  uint64_t generation = 0;
  workload_shape shape = workload_shape::constant;
  /// A Knative Service has one for each revision in use, by its number. Other
  /// workloads have one, with the number 0.
  std::map<uint64_t, pool_order> pools;
  /// The first that awaits nothing any more is in effect. So the traffic has
  /// moved by the time that the status says so.
  std::vector<traffic_move> moves = {{traffic_table(1), {}}};
  std::string service; ///< The name of a Knative Service, or empty.
  std::optional<transform_order> transform;
  /// The `v1` Services that mean another port than the one that is served.
  std::set<std::string, std::less<>> unserved = {};
};

/// Shares the requests of a workload among its pools. The calls are those of
/// `instance_pool`. Pure. Threads: one.
class workload_core {
public:
  /// @param blank is copied for each new pool
  explicit workload_core(instance_pool blank) : blank_(std::move(blank)) {}

  /// A pool that the order lacks ends after its handover and its requests.
  void configure(workload_order order);
  void end(int64_t drain_ms, moment now);
  void remove(const std::string& pod, moment now);

  /// @param host to which it was sent; it may begin with a tag
  /// @errors `ec::overloaded`; `ec::unreachable` if no revision may take it
  result<void> add(instance_pool::request x, std::string_view host, moment now);
  bool finish(uint64_t id);
  void finish_unsent(uint64_t id, moment now);
  void note_answer(uint64_t id);

  void take(const std::string& pod, const result<program_update>& update,
            const std::string& last_line, moment now);

  workload_steps next(moment now);

  std::vector<const instance*> instances() const;
  const instance* find(const std::string& pod) const;
  const workload_order& order() const { return order_; }
  bool has_ended() const { return is_ending_ && instances().empty(); }

private:
  const traffic_table& table() const;
  std::map<uint64_t, int64_t> shares() const;
  instance_pool* choose();
  instance_pool* pool_of(uint64_t request);
  bool follow_table(workload_steps& steps, moment now);
  bool move_requests(workload_steps& steps, moment now);

  instance_pool blank_;
  workload_order order_;
  pool_map pools_;
  handover handover_;
  std::map<uint64_t, int64_t> credits_; ///< By pool: see `choose`.
  bool is_ending_ = false;
};

} // namespace eventd::actors
