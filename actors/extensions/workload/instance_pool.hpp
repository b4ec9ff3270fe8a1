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
#include <utility>
#include <vector>

#include "actors/extensions/workload/instance.hpp"
#include "actors/kind/workloads/workload_spec.hpp"

namespace eventd::actors {

/// How long a request waits for an instance. Its sender then sends it again. It
/// must be less than the time that a SUBSCRIPTION adds to its timeout.
inline constexpr int64_t instance_wait_ms = 3'000;

/// The most requests that wait at one workload. More get `ec::overloaded`.
inline constexpr size_t waiting_requests_max = 1'024;

/// How many finished jobs keep their Pod and their log, and for how long.
inline constexpr size_t finished_jobs_max = 20;
inline constexpr int64_t finished_job_ms = 600'000;

/// What one pool of a WORKLOAD has to run.
struct pool_order {
  std::string title; ///< "Service default/hello", for messages.
  workload_shape shape = workload_shape::constant;
  scale_rules scale;
  int64_t timeout_ms = 300'000;
  bool has_own_timeout = false; ///< See `workload_spec`.
  int64_t progress_deadline_ms = 120'000;
  blueprint_ptr wanted;   ///< Never null.
  blueprint_ptr fallback; ///< The last one that has worked; may be null.
  /// If not, `wanted` has an instance even without requests.
  bool is_proven = false;
  int64_t trial_ms = 0; ///< How long an instance of `wanted` is on trial.
  /// If it breaks, an older revision may take over, so requests wait a little.
  bool has_standby = false;
  /// The old instance ends before a new one starts. So the new one has only a
  /// dry run as its trial.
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
    int64_t timeout_ms = 0;
    bool has_own_timeout = false;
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

/// Instances that scale together. It decides which there are, and which one
/// gets each request. Call `next` after each change. Pure. Threads: one.
class instance_pool {
public:
  /// @param new_name returns the random end of a Pod's name
  /// @param is_crowded whether the node is short of room for instances
  instance_pool(std::function<std::string()> new_name,
                std::function<bool()> is_crowded)
    : new_name_(std::move(new_name)), is_crowded_(std::move(is_crowded)) {}

  void configure(pool_order order);

  /// From now on it keeps only the instances that its requests need.
  void retire();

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
    bool is_tagged = false; ///< No other pool may take it.
  };

  /// The request comes back in `sends` or in `answers`.
  /// @errors `ec::overloaded`
  result<void> add(request x, moment now);

  /// Removes the waiting requests that another pool may take.
  std::vector<request> give_back();

  bool runs(uint64_t id) const { return running_.contains(id); }

  /// The instance has answered this request. Call it before `finish`.
  void note_answer(uint64_t id);

  /// A request of `sends` has ended.
  /// @returns whether eventd has stopped its instance meanwhile
  bool finish(uint64_t id);

  /// As `finish`, for a request that has found the port of its instance closed.
  /// If that goes on, the instance gets a new process.
  void finish_unsent(uint64_t id, moment now);

  /// Takes what HOST has answered about the process of a Pod.
  void take(const std::string& pod, const result<program_update>& update,
            const std::string& last_line, moment now);

  /// Adds what is due to `steps`.
  workload_steps next(moment now, workload_steps steps = {});

  const std::list<instance>& instances() const { return instances_; }

  bool is_empty() const { return instances_.empty() && waiting_.empty(); }

  /// Whether enough instances have passed their trial: one, or as many of
  /// `scale.min` as the node has room for.
  bool has_passed() const;

  /// Returns an instance that says why, if none can take requests soon.
  const instance* broken() const;

  // -- for `handover` ---------------------------------------------------------

  uint64_t revision() const { return order_.wanted->revision; }
  size_t load() const { return waiting_.size() + running_.size(); }

  /// These count the ready instances: all, and those that are up to date.
  size_t ready() const;
  size_t updated() const;

  /// Returns whether a request would wait, and the load of each instance.
  std::pair<bool, double> pressure() const;

  /// Starts the instances for so many requests at a time, until `carry`.
  /// @returns false once they are ready, or if it `gives_up` and no further one
  ///   has become ready within the progress deadline
  bool grow_for(size_t requests, bool gives_up, moment now);
  bool is_growing() const { return growth_.has_value(); }

  /// Notes the percent of the traffic that it takes without help.
  void carry(uint32_t percent);
  uint32_t percent() const { return percent_; }

  /// Whether some of its instances are not up to date.
  bool is_replacing() const;

  /// Whether it starts instances because of a change, and none has failed.
  bool is_changing() const;

  /// Whether its new instances wait for nothing but room on the node.
  bool lacks_room() const;

  /// Runs with one instance less, at most until the progress deadline.
  /// @pre `ready() > 1`
  void give_room(moment now);
  void take_room_back() { ceiling_.reset(); }

private:
  /// A number of instances that holds for a limited time.
  struct timed_size {
    size_t instances = 0;
    int64_t end_ms = 0;
  };

  instance* find(const std::string& pod);
  instance& create(const blueprint_ptr& from, moment now);
  void drain(instance& x, int64_t drain_ms, moment now);
  void drive(instance& x, moment now);
  void expire(moment now);
  void decide(moment now);
  int64_t trial_ms_of(const instance& x) const;
  void wake_at(std::optional<int64_t> ms);

  void choose_blueprint(moment now);
  size_t instances_for(size_t requests) const;
  uint32_t instances_needed(moment now);
  uint32_t instances_allowed(moment now);
  void scale(moment now);
  void assign();

  void assign_jobs(moment now);
  void finish_job(instance& x, const std::string& problem, moment now);
  void answer_job(instance& x, const result<std::string>& outcome);
  void tidy_jobs(moment now);

  std::function<std::string()> new_name_;
  std::function<bool()> is_crowded_;
  pool_order order_;
  /// What the instances that get the requests are made from. It becomes
  /// `order_.wanted` once an instance of that has passed its trial.
  blueprint_ptr serving_;
  bool has_been_ready_ = false;   ///< An instance of `serving_` has.
  std::list<instance> instances_; ///< The oldest first.
  std::deque<request> waiting_;
  std::map<uint64_t, std::string> running_; ///< The Pod of each request.
  /// When the first, the second, … instance was last needed.
  std::vector<int64_t> needed_ms_;
  size_t last_need_ = 0; ///< How many were needed at the last `next`.
  /// The first build that `order_.wanted` has run, until its order has one.
  image_pin pin_;
  uint32_t percent_ = 0;
  std::optional<timed_size> growth_; ///< See `grow_for`.
  size_t grown_ = 0; ///< The most that were ready during `growth_`.
  std::optional<timed_size> ceiling_; ///< See `give_room`.
  bool is_ending_ = false;
  workload_steps steps_;
};

} // namespace eventd::actors
