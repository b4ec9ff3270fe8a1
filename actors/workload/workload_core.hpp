// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "actors/kind/workloads/workload_spec.hpp"
#include "actors/workload/instance.hpp"

namespace eventd::actors {

/// How long a request waits for an instance. Its sender then sends it again. It
/// must be less than the time that a SUBSCRIPTION adds to its timeout.
inline constexpr int64_t instance_wait_ms = 3'000;

/// The most requests that wait at one workload. More get `ec::overloaded`.
inline constexpr size_t waiting_requests_max = 1'024;

/// How many finished jobs keep their Pod and their log, and for how long.
inline constexpr size_t finished_jobs_max = 20;
inline constexpr int64_t finished_job_ms = 600'000;

/// What a WORKLOAD has to run.
struct workload_order {
  std::string title; ///< "Service default/hello", for messages.
  uint64_t generation = 0;
  workload_shape shape = workload_shape::constant;
  scale_rules scale;
  int64_t timeout_ms = 300'000;
  int64_t progress_deadline_ms = 120'000;
  blueprint_ptr wanted;   ///< Never null.
  blueprint_ptr fallback; ///< The last one that has been ready; may be null.
  /// The stored status says that the revision of `wanted` has been ready.
  bool is_proven = false;
  /// The old instance ends before a new one starts, even if that then fails.
  bool is_exclusive = false;
};

/// What WORKLOAD has to do now.
struct workload_steps {
  struct start {
    std::string pod;
    run_program what;
  };
  struct stop {
    std::string pod;
    end_program how;
  };
  struct send {
    uint64_t request = 0;
    std::string address;
  };
  struct answer {
    uint64_t request = 0;
    /// For a job that has run: why it has failed, or an empty text. A failure
    /// means that the request does not count as an attempt.
    result<std::string> outcome;
  };

  std::vector<start> starts;
  std::vector<stop> stops;
  std::vector<send> sends;
  std::vector<answer> answers;
  std::optional<int64_t> wake_ms; ///< When to call `next` at the latest.
};

/// Decides which instances a workload has, and which one gets each request.
/// Call `next` after each change. Pure. Threads: one.
class workload_core {
public:
  /// @param new_name returns the random end of a Pod's name
  /// @param is_crowded whether the node is short of room for instances
  workload_core(std::function<std::string()> new_name,
                std::function<bool()> is_crowded)
    : new_name_(std::move(new_name)), is_crowded_(std::move(is_crowded)) {}

  void configure(workload_order order);

  /// Ends all instances. Those with requests get `drain_ms` to finish them.
  void end(int64_t drain_ms, moment now);

  /// Ends an instance because its Pod was deleted. Another takes its place.
  void remove(const std::string& pod, moment now);

  struct request {
    uint64_t id = 0;
    bool is_patient = true;    ///< It waits even if the workload is broken.
    std::string identity = {}; ///< For a job: the same for the same event.
    std::string event = {};    ///< For a job: its JSON.
    int64_t end_ms = 0;
  };

  /// The request comes back in `sends` or in `answers`.
  /// @errors `ec::overloaded`
  result<void> add(request x, moment now);

  /// A request of `sends` has ended.
  /// @returns whether eventd has stopped its instance meanwhile
  bool finish(uint64_t id);

  /// As `finish`, for a request that has found the port of its instance closed.
  /// If that goes on, the instance gets a new process.
  void finish_unsent(uint64_t id, moment now);

  /// Takes what HOST has answered about the process of a Pod.
  void take(const std::string& pod, const result<program_news>& news,
            const std::string& last_line, moment now);

  workload_steps next(moment now);

  const std::list<instance>& instances() const { return instances_; }
  const workload_order& order() const { return order_; }

  /// Whether `end` has been called, and no process is left.
  bool has_ended() const { return is_ending_ && instances_.empty(); }

private:
  instance* find(const std::string& pod);
  instance& create(const blueprint_ptr& from, moment now);
  void drain(instance& x, int64_t drain_ms, moment now);
  void drive(instance& x, moment now);
  void expire(moment now);
  const instance* broken() const;
  void wake_at(std::optional<int64_t> ms);

  // workload_scale.cpp
  void choose_blueprint(moment now);
  uint32_t instances_needed(moment now);
  void scale(moment now);
  void assign();

  // workload_jobs.cpp
  void assign_jobs(moment now);
  void finish_job(instance& x, const std::string& problem, moment now);
  void answer_job(instance& x, const result<std::string>& outcome);
  void tidy_jobs(moment now);

  std::function<std::string()> new_name_;
  std::function<bool()> is_crowded_;
  workload_order order_;
  /// What the instances that get the requests are made from. It becomes
  /// `order_.wanted` once an instance of that is ready.
  blueprint_ptr serving_;
  bool has_been_ready_ = false;   ///< An instance of `serving_` has.
  std::list<instance> instances_; ///< The oldest first.
  std::deque<request> waiting_;
  std::map<uint64_t, std::string> running_; ///< The Pod of each request.
  /// When the first, the second, … instance was last needed.
  std::vector<int64_t> needed_ms_;
  size_t last_need_ = 0; ///< How many were needed at the last `next`.
  bool is_ending_ = false;
  workload_steps steps_;
};

} // namespace eventd::actors
