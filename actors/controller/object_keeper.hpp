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
#include <utility>
#include <vector>

#include "actors/controller/core.hpp"
#include "actors/controller/effect_scope.hpp"
#include "actors/controller/report_book.hpp"
#include "actors/controller/source_status.hpp"
#include "actors/controller/story_book.hpp"
#include "actors/store/edit.hpp"
#include "storage/state/command.hpp"

namespace eventd::actors {

/// Changes objects, makes true what they ask for, and writes their conditions.
/// There is one as long as this node leads shard 0; what it has begun when the
/// lead is lost is gone on with by the next one.
class object_keeper : public std::enable_shared_from_this<object_keeper> {
public:
  using answer = std::function<void(result<object_response>)>;
  using next_step = std::function<void()>;

  /// @param channel_ids_end all channel ids below it are used up
  object_keeper(controller_core& core, uint64_t channel_ids_end)
    : core_(core), channel_ids_end_(channel_ids_end) {}

  /// Goes on with what is not complete.
  void begin();

  /// Answers all that wait: nobody knows what becomes of their changes.
  void end();

  /// Answers when the change is stored and in effect.
  /// @errors `ec::timeout` if it is stored, but a node has not confirmed it
  void change(object_request request, answer then);

  /// Sets `eventd.dev/paused` of a subscription, or takes it away.
  void pause(const std::string& namespace_name, const std::string& name,
             bool paused, answer then);

  /// An object has changed: the conditions of others may depend on it.
  void changed(const stored_object& x);

  /// Every `keeper_tick_ms`.
  void tick();

private:
  /// One change on its way.
  struct step {
    std::string key;
    const resource_kind* kind = nullptr;
    object_request request;
    std::string uid;
    std::function<result<edit>(const stored_document&)> plan;
    answer then;
    object_response made;
    bool again = false; ///< Tell its SUBSCRIPTION, even if nothing changes.
    /// None: it is a part of another change, which waits for all its parts.
    std::optional<effect_scope> scope;
    bool is_new = false;   ///< It creates the object, or has tried to.
    uint64_t end_tick = 0; ///< From then on, a failure is answered.
    uint64_t number = 0;   ///< Its place among the steps that are open.
    result<void> outcome;  ///< The answer once it is in effect.
  };
  using step_ptr = std::shared_ptr<step>;

  /// What is going on with one object. Forgotten when nothing is.
  struct work {
    bool busy = false;
    bool stale = false; ///< Look at it again after that.
    std::list<step_ptr> waiting;
    std::optional<failure> problem; ///< Why the last step failed.
  };

  /// How far the reports of one node have been read.
  struct report_feed {
    uint64_t after = 0; ///< The number to ask with; 0 asks for all.
    uint64_t next = 0;
    uint64_t heard_tick = 0;
    bool wants_all = false;
    bool is_asking = false;
  };
  using report_feeds = std::map<uint64_t, report_feed>; ///< By node.
  using done_handler = std::function<void(result<void>)>;

  template <class... Ts, class F>
  auto alive(F f);
  void propose(shard_id shard, const storage::command& what,
               std::function<void(result<void>)> then);
  void write(const std::string& key, const json::object& document,
             std::function<void(result<void>)> then);

  // -- changes
  void submit(step_ptr what);
  void submit_all(std::vector<step_ptr> all,
                  std::function<void(result<void>)> then);
  void start(const step_ptr& what);
  void carry_out(const step_ptr& what, edit planned);
  result<void> prepare_new(const resource_kind& kind, json::object& document);
  result<void> give_log(const resource_kind& kind, json::object& document);
  result<void> fit_members(json::object& document) const;
  void note_stored(step& what) const;
  void close(const step_ptr& what, result<void> done);
  void finish(const std::string& key);

  // -- completing: each ends by calling `then`, whatever happened
  void complete(const std::string& key, next_step then);
  void open_log(const std::string& key, const log_part& log, next_step then);
  void settle(const std::string& key, next_step then);
  void fail(const std::string& key, const failure& why);

  // -- until a change is in effect
  void refuse(const step_ptr& what, const failure& why);
  void conclude(const step_ptr& what);
  void conclude_later(const step_ptr& what, const failure& why);
  void confirm(const step& what, const done_handler& then);
  void fence(shard_id shard, const done_handler& then);
  void reach(uint64_t node, const std::optional<std::string>& uid,
             const done_handler& then);
  void check_is_down(uint64_t node, uint64_t witness, const done_handler& then);
  bool removes_a_part(const std::string& key) const;
  std::optional<subscription_spec> running_spec(const std::string& key) const;
  void follow_again(const std::string& key);

  // -- flows
  void build_flow(const std::string& key, json::object document,
                  next_step then);
  std::vector<step_ptr> due_parts(const resource_kind& kind,
                                  std::shared_ptr<const json::object> flow,
                                  kind_role role);

  // -- removing
  void tear_down(const std::string& key, next_step then);
  void remove_all(std::vector<std::string> keys,
                  std::function<void(result<void>)> then);
  void remove_for(const std::string& key, std::vector<std::string> keys);
  void close_log(const std::string& key, const channel_info& info,
                 next_step then);
  void end_subscription(const std::string& key, next_step then);
  void end_group(const std::string& key, next_step then);
  void end_source(const std::string& key, next_step then);
  void forget(const std::string& key, next_step then);
  std::vector<std::string> dependents_of(const table_row& row) const;
  void orphan(const std::string& owner_key, std::string_view uid,
              std::function<void(result<void>)> then);

  // -- when
  void mark(const std::string& key);
  void pump();
  void forget_reports(const stored_object& x);

  // -- what runs
  void poll();
  template <class T, class Atom, class Take>
  void poll_node(report_feeds& feeds, uint64_t node, Atom what, Take take);
  void take(const std::vector<subscription_status>& reports);
  void take_sources(uint64_t node, const std::vector<std::string>& reports,
                    bool is_complete);
  void take_source(uint64_t node, source_report now);
  bool may_run_on(const json::object& source, uint64_t node) const;

  // -- Events
  void tell(const std::string& key, const story& what);
  void tell_readiness(const std::string& key, const json::object& before,
                      const json::object& now);
  void forget_stories();

  json::object status_now(const resource_kind& kind,
                          const json::object& document, uint64_t generation);
  source_facts facts_of_source(const std::string& key,
                               const json::object& document);

  controller_core& core_;
  uint64_t channel_ids_end_;
  std::map<std::string, work, std::less<>> work_;
  std::map<uint64_t, step_ptr> open_; ///< Not answered yet; by number.
  uint64_t steps_ = 0;
  std::set<std::string> dirty_; ///< To be completed soon.
  std::set<std::string> retry_; ///< To be completed at the next second.
  report_book reports_;
  /// What SOURCEs told last, by uid.
  struct known_source {
    source_report last;
    uint64_t node = 0; ///< That has sent it.
    std::string key;
  };
  std::map<std::string, known_source, std::less<>> source_reports_;
  story_book stories_;
  /// Subscriptions that are not ready yet, and for how many ticks their status
  /// is held back.
  std::map<std::string, int> starting_;
  size_t completing_ = 0; ///< Bounded.
  bool pumping_ = false;  ///< `pump` is on the stack already.
  bool ended_ = false;    ///< Nothing may be written any more.
  report_feeds subscription_feeds_;
  report_feeds source_feeds_;
  std::vector<uint64_t> owners_;      ///< Of the shards, at the last poll.
  std::vector<step_ptr> unconfirmed_; ///< To be concluded at the next tick.
  /// The version of the objects that this keeper has last written to a shard.
  std::map<shard_id, uint64_t> fences_;
  uint64_t ticks_ = 0;
};

/// Between two ticks. Unit: ms.
inline constexpr int64_t keeper_tick_ms = 200;

inline constexpr uint64_t keeper_ticks_a_second = 1'000 / keeper_tick_ms;

/// Ticks for which a change is confirmed again before it is answered with an
/// error. That is long enough for the election of a leader.
inline constexpr uint64_t effect_ticks = 4 * keeper_ticks_a_second;

/// Ticks that a start may take before the stored status says that it is
/// starting: two seconds, so that a restart of the node writes nothing.
inline constexpr int start_grace_ticks = 10;

/// Makes a continuation that does nothing once the keeper is gone: another node
/// leads by then.
template <class... Ts, class F>
auto object_keeper::alive(F f) {
  return [who = weak_from_this(), f = std::move(f)](Ts... xs) mutable {
    if (auto self = who.lock())
      f(xs...);
  };
}

} // namespace eventd::actors
