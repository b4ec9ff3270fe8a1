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

#include "actors/controller/effect_scope.hpp"
#include "actors/controller/event_recorder.hpp"
#include "actors/controller/workload_follower.hpp"
#include "actors/runner/queue_runner.hpp"
#include "actors/store/edit.hpp"

namespace eventd::actors {

/// Changes objects, carries out what they ask for, and writes their conditions.
/// It exists while this node leads shard 0. The next leader finishes what this
/// one has begun.
class reconciler : public reconciler_base {
public:
  using answer = std::function<void(result<object_response>)>;
  using next_step = std::function<void()>;
  using planner = std::function<result<edit>(const stored_document&)>;

  /// @param ids_end all channel ids below it are used up
  reconciler(controller_core& core, queue_runner& queues, uint64_t ids_end);
  ~reconciler() override;

  reconciler(const reconciler&) = delete;
  reconciler& operator=(const reconciler&) = delete;

  /// Continues the work that earlier leaders have not completed.
  void begin();

  /// Fails all open changes. Their outcome is unknown.
  void end();

  /// Answers when the change is stored and in effect.
  /// @errors `ec::timeout` if it is stored, but a node has not confirmed it
  void change(object_request request, answer then);

  /// The same for a change that eventd plans itself. It calls `on_stored` each
  /// time before it asks the nodes to confirm the change.
  void change(const std::string& key, planner plan, next_step on_stored,
              answer then);

  /// An object has changed: the conditions of others may depend on it.
  void changed(const stored_object& x, const table_row& before);

  /// Call it every `controller_tick_ms`.
  void tick();

private:
  /// One change in progress.
  struct step {
    std::string key;
    const resource_kind* kind = nullptr;
    object_request request;
    std::string uid;
    planner plan;
    answer then;
    object_response made;
    next_step on_stored; ///< May be empty.
    /// Empty for a part of another change, which waits for all its parts.
    std::optional<effect_scope> scope;
    bool is_new = false;       ///< It creates the object, or has tried to.
    bool keeps_answer = false; ///< It shows the object as it was first stored.
    uint64_t end_tick = 0;     ///< From this tick on, a failure is answered.
    uint64_t number = 0;       ///< Its key in `open_`.
    result<void> outcome;      ///< The answer once it is in effect.
    bool is_binding = false;   ///< A client's bind or unbind.
    /// The rows of bindings to remove once the object is written.
    std::vector<std::string> spare_rows;
  };
  using step_ptr = std::shared_ptr<step>;

  /// The work in progress on one object. It is removed when there is none.
  struct work {
    bool busy = false;
    bool stale = false; ///< Reconcile the object again afterwards.
    std::list<step_ptr> waiting;
    std::optional<failure> problem; ///< Why the last step failed.
  };

  void write(const std::string& key, const json::object& document,
             const done_handler& then);

  // -- changes
  void submit(step_ptr what);
  void submit_all(std::vector<step_ptr> all, const done_handler& then);
  static answer unless_gone(done_handler then);
  void start(const step_ptr& what);
  void edit_object(const step_ptr& what);
  void carry_out(const step_ptr& what, edit planned);
  result<void> prepare_new(const resource_kind& kind, json::object& document);
  void note_author(const step& what, json::object& document) const;
  result<void> fit_members(const resource_kind& kind,
                           json::object& document) const;
  void note_stored(step& what) const;
  void close(const step_ptr& what, result<void> done);
  void finish(const std::string& key);

  // -- completing: each ends by calling `then`, whatever happened
  void complete(const std::string& key, next_step then);
  bool advance(const table_row& row, const json::object& document,
               const next_step& then);
  void settle(const std::string& key, next_step then);
  void fail(const std::string& key, const failure& why);

  // -- until a change is in effect
  void refuse(const step_ptr& what, const failure& why);
  void conclude(const step_ptr& what);
  void answer_when_confirmed(const step_ptr& what);
  void conclude_later(const step_ptr& what, const failure& why);
  void confirm(const step& what, const done_handler& then);
  void fence(shard_id shard, const done_handler& then);
  void reach(uint64_t node, const std::optional<std::string>& uid,
             const done_handler& then);
  void check_is_down(uint64_t node, uint64_t witness, const done_handler& then);
  bool removes_a_part(const std::string& key) const;

  // -- bindings
  void edit_binding(const step_ptr& what);
  result<edit> plan_as_shown(step& what, const stored_document& current);
  void remove_rows(std::vector<std::string> keys, const done_handler& then);
  void rewrite_now(const std::string& key);
  void rewrite_soon(const std::string& key);
  void sweep_rows();

  // -- flows
  void build_flow(const std::string& key, json::object document,
                  next_step then);
  std::vector<step_ptr> due_parts(const resource_kind& kind,
                                  std::shared_ptr<const json::object> flow,
                                  bool of_logs);

  // -- workloads
  void derive_objects(const std::string& key, const json::object& workload,
                      next_step then);

  // -- removing
  void tear_down(const std::string& key, next_step then);
  void remove_all(std::vector<std::string> keys, const done_handler& then);
  void remove_for(const std::string& key, std::vector<std::string> keys);
  std::vector<std::string> dependents_of(const table_row& row) const;
  void orphan(const std::string& owner_key, std::string_view uid,
              const done_handler& then);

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
  void record_readiness(const std::string& key, const json::object& before,
                        const json::object& now);

  controller_core& core_;
  queue_runner& queues_;
  std::map<std::string, work, std::less<>> work_;
  std::map<uint64_t, step_ptr> open_; ///< Not answered yet; by number.
  uint64_t steps_ = 0;
  std::set<std::string> dirty_; ///< To be completed soon.
  std::set<std::string> retry_; ///< To be completed at the next second.
  /// To be completed once no node is older.
  std::set<std::string> after_upgrade_;
  /// Objects, and the tick at which each is written once more. `kn` starts to
  /// watch a Service after its change, and waits until it sees another write.
  /// Watchers of a queue or exchange learn of its rows in this way.
  std::map<std::string, uint64_t> rewrites_;
  event_recorder events_;
  workload_follower workloads_{core_};
  size_t completing_ = 0;        ///< At most `limits::reconciles_inflight_max`.
  bool pumping_ = false;         ///< `pump` is on the stack already.
  bool sweeping_ = false;        ///< Rows without an object are being removed.
  bool ended_ = false;           ///< Nothing may be written any more.
  std::vector<uint64_t> owners_; ///< The leaders at the last poll.
  std::vector<step_ptr> unconfirmed_; ///< To be concluded at the next tick.
  /// The version of the objects that was last written to each shard.
  std::map<shard_id, uint64_t> fences_;
};

/// For how many ticks a change is retried before it is answered with an error.
/// That is long enough to elect a leader.
inline constexpr uint64_t effect_ticks = 4 * ticks_a_second;

} // namespace eventd::actors
