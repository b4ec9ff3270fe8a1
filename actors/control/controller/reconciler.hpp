// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "actors/control/controller/binding_editor.hpp"
#include "actors/control/controller/change_confirmer.hpp"
#include "actors/control/controller/event_recorder.hpp"
#include "actors/control/controller/flow_builder.hpp"
#include "actors/control/controller/pending_change.hpp"
#include "actors/control/controller/source_gate.hpp"
#include "actors/control/controller/workload_writer.hpp"

namespace eventd::actors {

/// Changes objects, carries out what they ask for, and writes their conditions.
/// It exists while this node leads shard 0. The next leader finishes what this
/// one has begun.
///
/// `run` takes a change from start to answer. It locks the object, which
/// `edit_object` then plans, stores and brings into effect. The details of
/// bindings, flows, sources and workloads are in the parts at the end of the
/// class.
class reconciler : public reconciler_steps {
public:
  using answer = std::function<void(result<object_response>)>;

  /// @param ids_end all channel ids below it are used up
  reconciler(controller_core& core, queue_runner& queues, uint64_t ids_end);
  ~reconciler() override;

  reconciler(const reconciler&) = delete;
  reconciler& operator=(const reconciler&) = delete;

  /// Continues the work that earlier leaders have not completed.
  void begin();

  /// Cancels all work, and fails the open changes. Their outcome is unknown.
  void end();

  /// Answers when the change is stored and in effect.
  /// @errors `ec::timeout` if it is stored, but a node has not confirmed it
  void change(object_request request, answer then);

  /// The same for a change that eventd plans itself. It calls `on_stored` each
  /// time before it asks the nodes to confirm the change.
  void change(const std::string& key, edit_planner plan,
              std::function<void()> on_stored, answer then);

  /// An object has changed: the conditions of others may depend on it.
  void changed(const stored_object& x, const table_row& before);

  /// Call it every `controller_tick_ms`.
  void tick();

private:
  /// The work in progress on one object. It is removed when there is none.
  struct work {
    bool busy = false;               ///< A task has locked the object.
    bool stale = false;              ///< Reconcile the object again afterwards.
    std::list<done_handler> waiting; ///< Changes that wait for the lock.
    std::optional<failure> problem;  ///< Why the last step failed.
  };

  term_task<> write(const std::string& key, const json::object& document);

  // -- changes
  term_task<> run(pending_change change, answer then);
  term_task<> edit_binding(pending_change& change);
  term_task<> move_log(pending_change& change);
  term_task<> edit_object(pending_change& change);
  term_task<> store(pending_change& change, edit planned);
  void note_stored(pending_change& change) const;
  void finish_response(pending_change& change);
  void unlock(const std::string& key);

  // -- preparing a change
  result<void> read_request(object_request request, pending_change& change);
  result<edit> plan_edit(const pending_change& change,
                         const stored_document& current) const;
  result<void> check_edit(const pending_change& change, const edit& planned,
                          const stored_document& current) const;
  result<void> prepare_new(const resource_kind& kind, json::object& document);

  // -- the events that a change drops
  term_task<> guard_events(pending_change& change, const json::object* current,
                           edit& planned);
  term_task<> hand_retention_on(object_ptr leaving);
  void announce_losses(const pending_change& change, const object_ptr& object);

  // -- until a change is in effect
  term_task<> refuse(pending_change& change, failure why);
  term_task<> take_effect(pending_change& change);
  term_task<> try_effect(pending_change& change);

  // -- reconciling: these schedule their own retries, and always succeed
  term_task<> reconcile_marked(std::string key);
  term_task<> reconcile(const std::string& key);
  term_task<> advance(const std::string& key, const json::object& document);

  // -- removing
  term_task<> tear_down(const std::string& key);
  term_task<> remove_all(std::vector<std::string> keys);
  term_task<> remove_for(std::string key, std::vector<std::string> keys);
  term_task<> orphan(const std::string& owner_key, std::string uid);

  // -- for the parts
  term_task<> run_part(pending_change part) override;
  term_task<> update_status(const std::string& key) override;
  void remove_spare(const std::string& owner_key,
                    std::vector<std::string> keys) override {
    tasks_.add(remove_for(owner_key, std::move(keys)));
  }
  void retry(const std::string& key) override { retry_.insert(key); }
  void fail(const std::string& key, const failure& why) override;
  void rewrite_now(const std::string& key) override;
  void rewrite_soon(const std::string& key) override;
  bool has_work(const std::string& key) const override {
    return work_.contains(key);
  }

  // -- for the runners
  void mark(const std::string& key) override;
  void pump() override;
  void record(const std::string& key, bool is_bad, std::string reason,
              std::string message) override;
  bool is_busy(const std::string& key) const override;

  // -- status
  void poll();
  json::object status_now(const resource_kind& kind,
                          const json::object& document);
  void record(const stored_object& about, const incident& what);
  void record_readiness(const std::string& key, const json::object& before,
                        const json::object& now);

  controller_core& core_;
  queue_runner& queues_;
  std::map<std::string, work, std::less<>> work_;
  std::list<answer> unanswered_; ///< For `end`; the oldest comes first.
  std::set<std::string> dirty_;  ///< To be reconciled soon.
  std::set<std::string> retry_;  ///< To be reconciled at the next second.
  /// Objects, and the tick at which each is written once more. See
  /// `repeats_writes`. Watchers of a queue or exchange learn of its rows in
  /// this way.
  std::map<std::string, uint64_t> rewrites_;
  event_recorder events_;
  change_confirmer confirmer_{core_};
  binding_editor bindings_{core_, *this, queues_};
  flow_builder flows_{core_, *this};
  source_gate sources_{core_};
  workload_writer workloads_{core_, *this};
  size_t reconciling_ = 0;       ///< At most `limits::reconciles_inflight_max`.
  bool pumping_ = false;         ///< `pump` is on the stack already.
  std::vector<uint64_t> owners_; ///< The leaders at the last poll.
  std::vector<done_handler> unconfirmed_; ///< Resumed at the next tick.
  task_group tasks_; ///< Owns all coroutines, so it is destroyed first.
};

/// For how many ticks a change is retried before it is answered with an error.
/// That is long enough to elect a leader.
inline constexpr uint64_t effect_ticks = 4 * ticks_a_second;

} // namespace eventd::actors
