// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <caf/typed_response_promise.hpp>

#include "actors/cluster/member_versions.hpp"
#include "actors/cluster/shard_map.hpp"
#include "actors/host/host_actor.hpp"
#include "actors/protocol/actor_time.hpp"
#include "actors/protocol/delivery_router.hpp"
#include "actors/protocol/interfaces.hpp"
#include "actors/protocol/sources.hpp"
#include "actors/source/plan.hpp"
#include "actors/source/source_position.hpp"
#include "actors/subscription/delivery_step.hpp"

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::hook_answer)

namespace eventd::limits {

/// The most webhooks that wait for the sink of a source. Further ones fail with
/// `ec::overloaded`.
inline constexpr size_t hooks_waiting_max = 64;

/// The largest position of a source. It must fit into one message between
/// nodes. Beyond it, the source waits, and says why in its status.
inline constexpr size_t position_bytes_max = size_t{32} << 20;

/// How long a source that is told to stop waits for its sink and its position.
inline constexpr int64_t source_stop_ms = 2'000;

} // namespace eventd::limits

namespace eventd::actors {

class source_outbox;
struct outgoing_event;

/// SOURCE runs the lanes of a plan, and sends their events to its sink.
using source_actor = caf::typed_actor<
  // Handles a webhook, and answers when its events are stored.
  // Fails: overloaded, not_leader (the source is starting or stopping).
  caf::replies_to<atom::hook, hook_request>::with<hook_answer>,
  // Waits for the events that are on their way to the sink, stores its position
  // and quits, all within `limits::source_stop_ms`. An exit message ends it at
  // once.
  caf::reacts_to<atom::stop>,
  // The wall clock was set.
  caf::reacts_to<atom::tick>>;

/// Which source to run, and where its events go.
struct source_order {
  std::string uid;
  std::string namespace_name;
  std::string name;
  std::string kind; ///< "PingSource"
  std::shared_ptr<const source_plan> plan;
  std::string channel;  ///< The sink's name, if it is a log of eventd's own.
  std::string sink_uri; ///< Absolute. It is used if the sink is no log.
  /// The trusted certificates for that server, as in `delivery_request`.
  std::shared_ptr<const std::string> ca;
  std::vector<std::pair<std::string, std::string>> overrides;
  uint64_t generation = 0; ///< `metadata.generation`
  /// The sink's name, if it is a log in an engine. Other clients can read and
  /// write such a log, so it cannot hold the position.
  std::string engine_log = {};
  delivery_fields delivery = {};
  std::string dead_letter_uri = {}; ///< Empty if there is no such sink.
};

struct source_wiring {
  directory_actor directory;
  replica_actor home; ///< The shard of its name, which stores the position.
  delivery_router router;
  host_actor host;
  source_watcher_actor watcher;                 ///< May be empty in tests.
  std::function<int64_t()> wall_ms;             ///< ms since 1970.
  std::function<void(const std::string&)> warn; ///< Writes a line to the log.
  /// The leader of each shard. If a former sink does not run, its shard has the
  /// position.
  std::vector<replica_actor> shards = {};
  member_versions members = {};
  std::shared_ptr<const shard_map> map = {}; ///< May be null in tests.
};

/// Runs the lanes of a plan, and keeps their position. It sends one payload at
/// a time, and asks a lane for more only after that. So a slow sink slows its
/// source down, and memory stays bounded. A log gets a payload in one append,
/// and any other sink gets it through the `source_outbox`.
class source_state {
public:
  static constexpr const char* name = "eventd.source";
  using pointer = source_actor::stateful_pointer<source_state>;

  source_state() = default;

  void init(pointer self, source_wiring wiring, source_order order);
  caf::result<hook_answer> hook(const hook_request& request);
  void stop();
  void clock_was_set();

private:
  struct lane_run {
    std::shared_ptr<source_lane> lane;
    std::string name; ///< Identifies the lane to HOST.
    /// Changes with each restart, so that answers to an earlier run are
    /// ignored.
    uint64_t serial = 0;
    /// When to continue. None while the lane waits for HOST or the sink.
    std::optional<int64_t> due_ms;
    int64_t sleeps_until_ms = 0; ///< By the wall clock, which can be set.
    int64_t begun_ms = 0;
    bool begins_again = false; ///< At `due_ms`, it restarts from its marks.
    bool works = false;
    size_t parallelism = 0; ///< The last that `emit_events` has had.
    uint32_t failures = 0;  ///< In a row.
    give_up problem;        ///< Its message is empty if there is none.
    std::string note;       ///< Its note and its obstacle, as last reported.
  };

  /// Events on their way to the sink.
  struct payload {
    std::optional<size_t> lane;           ///< None for a webhook.
    std::shared_ptr<source_lane> settler; ///< The lane, if there are tickets.
    std::vector<source_event> events;
    source_marks marks;
    caf::typed_response_promise<hook_answer> promise;
    hook_answer answer;
    event_batch batch;          ///< The events as records.
    uint64_t hash = 0;          ///< The last event's hash. Set with `batch`.
    bool is_too_large = false;  ///< An engine has refused it as one batch.
    int64_t since_ms = 0;       ///< By the wall clock.
    std::vector<uint64_t> done; ///< Hashes of the events that have arrived.
  };

  // -- its position
  void find_position();
  void read_row(const replica_actor& shard, const std::string& row,
                std::function<void(const std::string&)> then);
  void read_sink_row(const std::string& next_sink);
  void open_sink(const std::string& name);
  void cannot_open_sink(const std::string& name, const caf::error& error);
  void inspect_sink(const std::string& name, const channel_status& x);
  void read_old_events(log_offset from, const sink_place& here);
  void release_claims();
  void search_failed(const std::string& why);
  void use_position(const sink_place& sink);
  bool ends_first_payload(const source_position& found) const;
  void keep_soon();
  void keep_then(std::function<void()> then);
  void keep_position();
  void kept();
  void not_kept(const std::string& why);

  // -- the lanes
  void begin_lanes();
  void resume_stored_events(source_lanes& lanes);
  void end_lanes();
  void end_lane(lane_run& x);
  void go_on(size_t i);
  void resume(lane_run& x);
  void emit(size_t i, emit_events step);
  void ask(size_t i, host_request what);
  void note_work(lane_run& x);
  void clear_problem(lane_run& x);
  void sleep(lane_run& x, int64_t until_ms);
  void fail(size_t i, give_up why);
  void begin_again(size_t i);

  // -- sending
  void send(payload x);
  void take_turn();
  void pack(payload& x);
  void append();
  void append_to_engine(
    const event_batch& events,
    const std::function<void(const result<append_result>&)>& then);
  void append_whole();
  void stored(uint32_t duplicates);
  static void settle(payload& x, uint64_t hash, std::optional<uint64_t> ticket,
                     bool has_arrived);
  void remember_unconfirmed(source_lane& lane, bool is_ending);
  void drop_repeats(payload& x);
  void sent(bool must_keep);
  void close_payload();
  void drop_lane_payloads();
  void retry(const std::string& why);

  // -- sending one by one
  const std::string& log_name() const;
  source_outbox& outbox();
  void drop_begun(payload& x);
  void deliver(payload& x, bool is_batch);
  void pump();
  void attempt(const delivery_step& step);
  delivery_request request_for(const delivery_step& step) const;
  void on_outcome(const delivery_step& step, const delivery_outcome& outcome);
  void note_failed_attempt(const delivery_step& step, const std::string& why);
  void end_event(const outgoing_event& event, bool has_arrived);
  result<void> may_set_aside() const;
  void set_aside();

  // -- its status
  void log(const std::string& sentence) const;
  void warn(lane_warnings what);
  void log_rarely(const std::string& sentence);
  void note_failure(std::string sentence);
  void report_soon();
  source_report standing() const;
  json::object figures() const;
  void watch_backlog();
  void check_backlog();
  subscription_status backlog_status() const;
  bool sink_has_failed() const;

  // -- the rest
  void keep_progress();
  void finish();
  void end_now();
  bool has_unkept_position() const;
  void quit();
  void wake_at(int64_t at_ms);
  void tick();
  int64_t wall_ms() const { return wiring_.wall_ms(); }
  /// Returns the monotonic time in ms, which all pauses use.
  int64_t now() const { return clock_ms(self_); }

  pointer self_ = nullptr;
  source_wiring wiring_;
  source_order order_;

  source_position position_;
  source_position found_;     ///< What `find_position` has found so far.
  bool has_position_ = false; ///< It was found once, so lanes may run.
  bool must_find_ = true;     ///< Nothing may be sent before `find_position`.
  bool has_read_twice_ = false;
  bool is_claiming_ = false; ///< All nodes speak `claims_protocol`.
  channel_actor channel_;    ///< The sink, if it is a channel.
  uint64_t token_ = 0;       ///< The claim on that channel, or 0.
  /// The claim to the former sink keeps older generations away from it.
  std::pair<channel_actor, uint64_t> former_claim_;

  bool keeping_ = false;
  bool keep_again_ = false;  ///< The position has changed during the write.
  uint64_t keep_serial_ = 0; ///< Only the answer to the newest write counts.
  std::function<void()> when_kept_;
  uint32_t keep_failures_ = 0; ///< In a row.
  std::optional<int64_t> keep_due_ms_;

  std::vector<lane_run> lanes_;
  uint64_t last_serial_ = 0;
  /// The first is being sent. Each lane adds at most one, and webhooks are
  /// limited by `limits::hooks_waiting_max`.
  std::list<payload> payloads_;
  /// Null while the source is idle, to save memory.
  std::shared_ptr<source_outbox> outbox_;
  std::optional<int64_t> backlog_due_ms_; ///< See `check_backlog`.
  /// When the source stops waiting for the repeats that it remembers.
  std::optional<int64_t> forget_due_ms_;
  bool is_busy_ = false;       ///< See `take_turn`.
  bool is_delivering_ = false; ///< The first payload is the outbox's batch.
  bool is_finishing_ = false;  ///< `finish` waits for open attempts.
  uint32_t send_failures_ = 0; ///< In a row.
  uint64_t refusals_ = 0;      ///< Events in a row that the sink has refused.
  std::optional<int64_t> send_due_ms_;
  std::optional<int64_t> stop_due_ms_; ///< Set once the source is stopping.

  std::set<int64_t> ticks_; ///< When timers fire.
  uint64_t events_ = 0;
  uint64_t refused_ = 0; ///< Events that the sink will never take.
  uint64_t dead_letters_ = 0;
  uint64_t duplicates_ = 0; ///< Events that were dropped as repeats.
  uint64_t failures_ = 0;
  uint64_t warnings_ = 0;
  int64_t log_due_ms_ = 0;    ///< No warning goes to the log before this time.
  int64_t last_event_ms_ = 0; ///< By the wall clock.
  std::string last_error_;
  int64_t last_error_ms_ = 0; ///< By the wall clock.
  std::string missing_sink_;  ///< Why the sink cannot be found, if it cannot.
  std::string sink_problem_;
  std::string keep_problem_;
  int64_t report_due_ms_ = 0;
  bool has_news_ = false;
};

/// Thread: scheduler. Blocking: never.
source_actor::behavior_type source(source_state::pointer self,
                                   source_wiring wiring, source_order order);

} // namespace eventd::actors
