// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <random>
#include <set>
#include <string>
#include <vector>

#include <caf/replies_to.hpp>
#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <caf/typed_response_promise.hpp>

#include "actors/cluster/shard_map.hpp"
#include "actors/protocol/delivery_router.hpp"
#include "actors/protocol/groups.hpp"
#include "actors/protocol/interfaces.hpp"
#include "actors/protocol/stats.hpp"
#include "actors/subscription/backlog_watch.hpp"
#include "actors/subscription/event_buffer.hpp"
#include "actors/subscription/failure_tracker.hpp"
#include "actors/subscription/inheritance.hpp"
#include "actors/subscription/schedules.hpp"
#include "actors/subscription/subscription_filter.hpp"

namespace eventd::actors {

/// How long a planned change of leader, or a stop, waits for attempts that are
/// on the wire. An event whose attempt takes longer may be delivered twice.
inline constexpr int64_t rest_ms_max = 500;

/// How long a subscription rests. By then another node leads the shard, or the
/// hand-over has failed and deliveries go on here.
inline constexpr int64_t rest_ms = 1'000;

/// SUBSCRIPTION as it sees itself, and its SUPERVISOR. Converts to
/// `subscription_actor`, which is all that others need.
using subscription_self_actor = subscription_actor::extend<
  // Makes no more attempts for a while. Answers when those on the wire have
  // ended and the cursor is durable, at the latest after `rest_ms_max`.
  caf::replies_to<atom::rest>::with<caf::unit_t>, caf::reacts_to<atom::tick>>;

/// Everyone a subscription talks to.
struct subscription_wiring {
  channel_actor channel; ///< When it ends, the subscription ends.
  channel_info info;     ///< Of that channel.
  replica_actor replica; ///< Keeps the cursor.
  delivery_router router;
  group_actor groups; ///< Gets the receipts that members ask for.
  std::shared_ptr<const shard_map> map; ///< Needed only with `groups`.
  supervisor_actor supervisor; ///< Gets the reports; may be empty in tests.
  std::shared_ptr<node_stats> stats;
  uint64_t seed = 0; ///< For the jitter of the default retry schedule.
  std::function<void(const std::string&)> warn; ///< A line for the log.
  std::function<int64_t()> wall_ms = [] { return int64_t{0}; };
  /// Runs long work on another thread, or returns false if too much waits. If
  /// it is empty, the subscription does the work itself.
  std::function<bool(size_t steps, size_t bytes, std::function<void()>)>
    compute;
};

/// Follows one channel for one subscriber: carries out what `delivery_window`
/// decides. Ready once its place in the channel is durable.
struct subscription_state {
  static constexpr const char* name = "eventd.subscription";

  subscription_state() = default; // Not an aggregate: C++20 and CAF 0.17.

  /// A member waits to hear that its event is finished for good.
  struct receipt {
    log_offset offset;
    std::string group;
    std::string token;
    uint64_t version = 0; ///< Of the cursor; 0: its reply is still on its way.
  };

  /// A seek whose place is not durable yet.
  struct pending_seek {
    caf::typed_response_promise<log_offset> promise;
    log_offset offset;
    uint64_t version = 0;
  };

  using inquiry_promise = caf::typed_response_promise<inquiry_answer>;

  /// A change of the list of failed events that is not durable yet.
  struct pending_answer {
    inquiry_promise promise;
    inquiry_answer answer;
    uint64_t version = 0;
  };

  // -- the way to ready ------------------------------------------------------

  void start();
  void load_failures();
  void load_cursor();
  void on_cursor(const std::string& bytes, const channel_status& channel);
  void resolve_start(const channel_status& channel);
  void begin(const cursor& from, bool is_durable);
  void start_again(const caf::error& why);

  // -- one round: send, read, commit, report ---------------------------------

  void pump();
  void make_attempt(const delivery_step& step);
  void fetch(const delivery_step& step);
  delivery_request request_for(const delivery_step& step,
                               event_batch event) const;
  bool needs_lineage(const delivery_request& x) const;
  void dispatch(const delivery_step& step, event_batch event);
  void tell_group_about(const delivery_step& step, delivery_request& request);
  void ask_for_room(int64_t now_ms);
  void on_answer(uint64_t attempt_id, delivery_outcome outcome);
  void warn_of_reply();
  void on_no_answer(uint64_t attempt_id, const caf::error& why);
  void give_up_waiting(int64_t now_ms);
  void read_on(int64_t now_ms);
  void await_end(bool wants_events);
  void change_filter(bool was_paused);
  void on_read(const read_result& read, const delivery_window::read_plan& plan);
  void take_read(const read_result& read,
                 const delivery_window::read_plan& plan);
  void run_filter(filter_job job, const read_result& read);
  void on_read_failed(const caf::error& why, log_offset from);
  void clear_damage();
  void read_elsewhere();
  void begin_epoch(incarnation epoch);
  void note_filter();
  void note_receipts(const open_attempt& sent, const std::string& token,
                     event_fate fate);
  void commit_changes(int64_t now_ms);
  void store_cursor(const cursor_commit& x, uint64_t version);
  void on_commit_failed(bool was_urgent, const caf::error& why);
  void on_committed(uint64_t version);
  caf::result<caf::unit_t> rest();
  void answer_rest(int64_t now_ms);

  // -- what waits, and what is lost ------------------------------------------

  std::string_view paused_reason() const;
  subscription_status status() const;
  void report_changes(int64_t now_ms);
  void date_oldest();
  void ask_for_earliest(std::function<void()> then);
  void skip_removed(log_offset up_to);
  void note_loss(uint64_t events, std::string_view cause);

  // -- failed events ---------------------------------------------------------

  void note_fate(const open_attempt& sent, const std::string& token,
                 event_fate fate);
  void read_name(log_offset offset, std::function<void()> then);
  void store_failures(cursor_commit then, uint64_t version);
  void forget_epoch();

  // -- what others ask -------------------------------------------------------

  void configure(subscription_spec changed);
  caf::result<log_offset> seek(log_offset offset);
  void seek_in(const channel_status& channel, pending_seek request);
  caf::result<inquiry_answer> inquire(const inquiry_request& x);
  void answer_with_names(inquiry_promise promise, const inquiry_request& x);
  result<inquiry_answer> change_failures(const inquiry_request& x);
  result<void> give_up(log_offset offset);

  template <class... Ts>
  auto ask_channel(Ts&&... xs) {
    return self->request(wiring.channel, caf::infinite,
                         std::forward<Ts>(xs)...);
  }
  /// In CAF 0.17, an answer of `unit_t` is an empty message. Only the
  /// continuation of an untyped request accepts that.
  template <class Commit>
  auto ask_to_store(Commit&& x) {
    return self->request(caf::actor_cast<caf::actor>(wiring.replica),
                         caf::infinite, atom::commit_v,
                         std::forward<Commit>(x));
  }

  // -- time ------------------------------------------------------------------

  int64_t now_us() const;
  int64_t now_ms() const { return now_us() / 1'000; }
  void wake_at(int64_t at_ms);
  void on_tick();

  subscription_self_actor::stateful_pointer<subscription_state> self = nullptr;
  subscription_wiring wiring;
  subscription_spec spec;
  delivery_window window;
  event_buffer buffer;
  subscription_filter filter;
  reply_marker replies;
  std::minstd_rand random;
  std::string key; ///< "namespace/name"

  cursor_history history;
  failure_tracker failures{window, history};
  std::vector<pending_answer> pending_answers;

  bool starting = false; ///< The cursor and the channel's end are asked for.
  bool placed = false;   ///< `window` stands at a place in the channel.
  bool ready = false;    ///< That place is durable.
  log_offset end{};      ///< The channel's, as last heard.
  log_offset earliest{}; ///< The same.
  std::string last_error;
  bool warned_of_reply = false; ///< Since the last change of the spec.

  std::map<uint64_t, open_attempt> attempts; ///< Bounded by the window.
  uint64_t next_attempt_id = 0;
  bool asks_for_room = false;
  int64_t ask_again_ms = 0; ///< For room, after an answer that brought none.
  bool reading = false;
  /// Grows when reading goes on elsewhere; older answers are not taken.
  uint64_t read_turn = 0;
  bool awaiting = false;
  /// What that wait is for; null: any event.
  std::shared_ptr<const event_interest> awaited;
  uint64_t await_turn = 0;   ///< Grows when a wait is given up.
  int64_t look_again_ms = 0; ///< For the end, when there is no need to read.
  known_damage damage;
  std::vector<receipt> receipts;

  commit_schedule commits;
  std::optional<pending_seek> seeking;
  bool seek_under_way = false;
  int64_t rests_until_ms = 0; ///< No attempt is made before.
  int64_t rest_deadline_ms = 0;
  /// Who waits for the cursor.
  std::vector<caf::typed_response_promise<caf::unit_t>> rest_promises;
  error_backoff start_backoff;
  error_backoff read_backoff;

  std::set<int64_t> ticks; ///< When timers fire; each is earlier than the rest.
  report_schedule reports;
  backlog_watch watch;
  bool is_dating = false; ///< The oldest event is read for its time.
};

/// Starts a subscription. Its answers: `subscription_actor` in interfaces.hpp.
subscription_self_actor::behavior_type
subscription(subscription_self_actor::stateful_pointer<subscription_state> self,
             subscription_wiring wiring, subscription_spec spec);

} // namespace eventd::actors
