// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <deque>
#include <functional>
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
#include "actors/protocol/interfaces.hpp"
#include "actors/source/outside_actor.hpp"
#include "actors/source/plan.hpp"
#include "actors/source/report.hpp"
#include "actors/source/source_position.hpp"

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::hook_request)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::hook_answer)

namespace eventd::limits {

/// Requests to the address of a source that wait for its sink. Past it:
/// `ec::overloaded`.
inline constexpr size_t hooks_waiting_max = 64;

/// Events of one source on their way to a URL.
inline constexpr size_t source_deliveries_max = 16;

/// The whole position of a source, which must fit into one message between
/// nodes. Past it the source waits, and says why in its status.
inline constexpr size_t position_bytes_max = size_t{32} << 20;

/// How long a source that is told to stop waits for its sink and its position.
inline constexpr int64_t source_stop_ms = 2'000;

} // namespace eventd::limits

namespace eventd::actors {

/// SOURCE: turns something outside into events and sends them to its sink.
using source_actor = caf::typed_actor<
  // A request to its address. Answered when its events are stored.
  // Fails: overloaded, not_leader (it is being started or ended).
  caf::replies_to<atom::hook, hook_request>::with<hook_answer>,
  // Lets what is on its way to the sink arrive, stores its position and ends,
  // within `limits::source_stop_ms`. An exit message ends it at once.
  caf::reacts_to<atom::stop>,
  // The wall clock was set.
  caf::reacts_to<atom::tick>>;

/// What it is to do.
struct source_order {
  std::string uid;
  std::string namespace_name;
  std::string name;
  std::string kind; ///< "PingSource"
  std::shared_ptr<const source_plan> plan;
  std::string channel;  ///< Name of the channel; empty: `sink_uri` it is.
  std::string sink_uri; ///< Absolute.
  /// Who may sign the certificate of that server: as in `delivery_request`.
  std::shared_ptr<const std::string> ca;
  std::vector<std::pair<std::string, std::string>> overrides;
  uint64_t generation = 0; ///< `metadata.generation`
};

struct source_wiring {
  directory_actor directory;
  replica_actor home; ///< Keeps the position: of the shard of its name.
  dispatcher_actor dispatcher;
  outside_actor outside;
  source_watcher_actor watcher;                 ///< May be empty in tests.
  std::function<int64_t()> wall_ms;             ///< ms since 1970.
  std::function<void(const std::string&)> warn; ///< A line for the log.
  /// The leader of each shard. One of them has the position if a former sink
  /// does not run.
  std::vector<replica_actor> shards = {};
  member_versions members = {};
};

/// Runs the lanes of a plan, and keeps their position. docs/architecture.md.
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
    std::unique_ptr<source_lane> lane;
    std::string name; ///< For OUTSIDE.
    /// Another number each time it begins: answers to an older one are late.
    uint64_t life = 0;
    std::optional<int64_t>
      due_ms;                    ///< When to go on; none: it waits for others.
    int64_t sleeps_until_ms = 0; ///< By the wall clock, which can be set.
    int64_t begun_ms = 0;
    bool begins_again = false; ///< At `due_ms`, from its marks.
    bool works = false;
    uint32_t failures = 0; ///< In a row.
    give_up problem;       ///< Empty: there is none.
    std::string note;      ///< Its note and its obstacle, as last reported.
  };

  /// Events on their way to the sink.
  struct parcel {
    std::optional<size_t> lane; ///< None: of a request.
    std::vector<source_event> events;
    source_marks marks;
    caf::typed_response_promise<hook_answer> promise;
    hook_answer answer;
    event_batch batch; ///< The events as records.
    uint64_t hash = 0; ///< Of its last event, once there is a `batch`.
    // To a URL:
    std::deque<size_t> open;   ///< Not delivered, and not on the wire.
    std::vector<size_t> again; ///< To be delivered once more, later.
    size_t on_wire = 0;
    std::vector<uint64_t> done; ///< Hashes of the events that have arrived.
    std::string why;            ///< Of the last failure.
    int64_t pause_ms = 0;       ///< Asked for by the sink.
  };

  // -- its position: source_place.cpp
  void find_place();
  void read_row(const replica_actor& shard, const std::string& row,
                std::function<void(const std::string&)> then);
  void read_sink_row(const std::string& then_visit);
  void visit(const std::string& name);
  void cannot_visit(const std::string& name, const caf::error& error);
  void look_into(const std::string& name, const channel_status& x);
  void read_old_events(log_offset from, const sink_place& here);
  void release_claims();
  void not_placed(const std::string& why);
  void take_place(const sink_place& sink);
  bool ends_first_parcel(const source_position& found) const;
  void keep_soon();
  void keep_then(std::function<void()> then);
  void keep_place();
  void kept();
  void not_kept(const std::string& why);

  // -- the lanes
  void begin_lanes();
  void end_lanes();
  void go_on(size_t i);
  void ask(size_t i, outside_request what);
  void note_work(lane_run& x);
  void forgive(lane_run& x);
  void sleep(lane_run& x, int64_t until_ms);
  void fail(size_t i, give_up why);
  void begin_again(size_t i);

  // -- sending: source_send.cpp
  void send(parcel x);
  void take_turn();
  void pack(parcel& x);
  void append();
  void deliver();
  void delivered(size_t i, const delivery_outcome& outcome);
  void end_delivery();
  void sent(bool must_keep);
  void close_parcel();
  void drop_lane_parcels();
  void retry(const std::string& why, int64_t least_ms);

  // -- its status: source_reports.cpp
  void log(const std::string& sentence) const;
  void warn(lane_warnings what);
  void note_failure(std::string sentence);
  void report_soon();
  source_report standing() const;
  json::object figures() const;

  // -- the rest
  void finish();
  void end_now();
  bool has_unkept_place() const;
  void quit();
  void wake_at(int64_t at_ms);
  void tick();
  int64_t wall_ms() const { return wiring_.wall_ms(); }
  /// For all pauses. Never goes back.
  int64_t now() const;

  pointer self_ = nullptr;
  source_wiring wiring_;
  source_order order_;

  source_position position_;
  source_position found_; ///< What `find_place` has found so far.
  bool placed_ = false;   ///< `position_` was found once, and lanes may run.
  bool must_find_ = true; ///< Nothing may be sent before `find_place`.
  bool has_read_twice_ = false;
  bool is_claiming_ = false; ///< All nodes speak `claims_protocol`.
  channel_actor channel_;    ///< The sink, if it is a channel.
  uint64_t token_ = 0;       ///< Of the claim to it; 0: there is none.
  /// The claim to the former sink keeps older generations away from it.
  std::pair<channel_actor, uint64_t> former_claim_;

  bool keeping_ = false;
  bool keep_again_ = false;  ///< The position has changed since that began.
  uint64_t keep_serial_ = 0; ///< Only the answer to the newest write counts.
  std::function<void()> when_kept_;
  uint32_t keep_failures_ = 0; ///< In a row.
  std::optional<int64_t> keep_due_ms_;

  std::vector<lane_run> lanes_;
  uint64_t lives_ = 0;
  std::deque<parcel> parcels_; ///< The first is being sent. Bounded.
  bool is_busy_ = false;       ///< See `take_turn`.
  uint32_t send_failures_ = 0; ///< In a row.
  uint64_t refusals_ = 0;      ///< Events in a row that the sink has refused.
  std::optional<int64_t> send_due_ms_;
  std::optional<int64_t> stop_due_ms_; ///< Set: it was told to stop.

  std::set<int64_t> ticks_; ///< When timers fire.
  uint64_t events_ = 0;
  uint64_t refused_ = 0; ///< Events that the sink will never take.
  uint64_t failures_ = 0;
  uint64_t warnings_ = 0;
  int64_t log_due_ms_ = 0;    ///< No warning goes to the log before this time.
  int64_t last_event_ms_ = 0; ///< By the wall clock.
  std::string last_error_;
  int64_t last_error_ms_ = 0; ///< The same.
  std::string missing_sink_;  ///< Why the sink cannot be found; empty: it can.
  std::string sink_problem_;
  std::string keep_problem_;
  int64_t report_due_ms_ = 0;
  bool has_news_ = false;
};

/// Thread: scheduler. Blocking: never.
source_actor::behavior_type source(source_state::pointer self,
                                   source_wiring wiring, source_order order);

} // namespace eventd::actors
