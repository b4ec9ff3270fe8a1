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

#include "actors/protocol/interfaces.hpp"
#include "actors/source/outside_actor.hpp"
#include "actors/source/plan.hpp"
#include "actors/source/report.hpp"

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::hook_request)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(eventd::actors::hook_answer)

namespace eventd::limits {

/// Requests to the address of a source that wait for its sink. Past it:
/// `ec::overloaded`.
inline constexpr size_t hooks_waiting_max = 64;

/// Events of one source on their way to a URL.
inline constexpr size_t source_deliveries_max = 16;

} // namespace eventd::limits

namespace eventd::actors {

/// SOURCE: turns something outside into events and sends them to its sink.
using source_actor = caf::typed_actor<
  // A request to its address. Answered when its events are stored.
  // Fails: overloaded, not_leader (it is being started or ended).
  caf::replies_to<atom::hook, hook_request>::with<hook_answer>,
  // To itself.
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
};

struct source_wiring {
  directory_actor directory;
  replica_actor home; ///< Keeps the position: of the shard of its name.
  dispatcher_actor dispatcher;
  outside_actor outside;
  source_watcher_actor watcher;                 ///< May be empty in tests.
  std::function<int64_t()> wall_ms;             ///< ms since 1970.
  std::function<void(const std::string&)> warn; ///< A line for the log.
};

/// The marks in a position, as SOURCE stores it.
source_marks marks_in_place(const std::string& text);

/// Runs the lanes of a plan, and keeps their position. docs/architecture.md.
class source_state {
public:
  static constexpr const char* name = "eventd.source";
  using pointer = source_actor::stateful_pointer<source_state>;

  source_state() = default;

  void init(pointer self, source_wiring wiring, source_order order);
  caf::result<hook_answer> hook(const hook_request& request);

  void tick();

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
    // To a URL:
    std::deque<size_t> open;   ///< Not delivered, and not on the wire.
    std::vector<size_t> again; ///< To be delivered once more, later.
    size_t on_wire = 0;
    std::string why;      ///< Of the last failure.
    int64_t pause_ms = 0; ///< Asked for by the sink.
  };

  // -- finding its place: source_place.cpp
  void find_place();
  void with_channel(const std::string& name,
                    std::function<void(const channel_status*)> then);
  void read_old_events(log_offset from, log_offset end);
  void look_at_channel();
  void settle();
  void begin_at_place();
  void start_again(const std::string& why);
  void keep_place(bool is_first);
  std::string place_text() const;

  // -- the lanes
  void begin_lanes();
  void end_lanes();
  void drop_parcels(const std::string& why);
  void go_on(size_t i);
  void ask(size_t i, outside_request what);
  void note_work(lane_run& x);
  void forgive(lane_run& x);
  void sleep(lane_run& x, int64_t until_ms);
  void fail(size_t i, give_up why);
  void begin_again(size_t i);

  // -- sending: source_send.cpp
  void send(parcel x);
  void send_next();
  void append();
  void deliver();
  void delivered(size_t i, const delivery_outcome& outcome);
  void end_delivery();
  void sent();
  void retry(const std::string& why, int64_t least_ms);

  // -- its status: source_reports.cpp
  void log(const std::string& sentence) const;
  void warn(lane_warnings what);
  void report_soon();
  source_report standing() const;
  json::object figures() const;

  // -- the rest
  void wake_at(int64_t at_ms);
  int64_t wall_ms() const { return wiring_.wall_ms(); }
  /// For all pauses. Never goes back.
  int64_t now() const;

  pointer self_ = nullptr;
  source_wiring wiring_;
  source_order order_;

  bool placed_ = false; ///< `marks_` are those of the log.
  source_marks marks_;
  channel_actor channel_;   ///< The sink, if it is a channel.
  std::string old_channel_; ///< In which `at_` is; usually the sink.
  incarnation epoch_;
  log_offset at_; ///< All marks of events below it are in `marks_`.
  uint64_t place_life_ = 0;
  uint32_t place_failures_ = 0;
  bool has_read_on_ = false; ///< Behind the stored position.
  int64_t look_due_ms_ = 0;  ///< When to look how far the channel has come.
  std::optional<int64_t> place_due_ms_;
  bool place_is_new_ = false; ///< It is not stored yet.
  bool keeping_ = false;
  bool keep_again_ = false;
  int64_t keep_after_ms_ = 0;

  std::vector<lane_run> lanes_;
  uint64_t lives_ = 0;
  std::deque<parcel> parcels_; ///< The first is being sent. Bounded.
  bool sending_ = false;
  uint32_t send_failures_ = 0;
  std::optional<int64_t> send_due_ms_;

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
  int64_t report_due_ms_ = 0;
  bool has_news_ = false;
};

/// Thread: scheduler. Blocking: never.
source_actor::behavior_type source(source_state::pointer self,
                                   source_wiring wiring, source_order order);

} // namespace eventd::actors
