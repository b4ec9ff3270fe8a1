// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include <boost/container/deque.hpp>
#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <caf/typed_response_promise.hpp>

#include "actors/channel/dedup_window.hpp"
#include "actors/channel/event_index.hpp"
#include "actors/channel/memory_log.hpp"
#include "actors/channel/source_claims.hpp"
#include "actors/cluster/shard_map.hpp"
#include "actors/protocol/actor_time.hpp"
#include "actors/protocol/interfaces.hpp"
#include "actors/protocol/stats.hpp"
#include "storage/log/clock_steps.hpp"
#include "storage/log/log_clock.hpp"
#include "storage/log/tail_cache.hpp"
#include "storage/rocks/disk_reserve.hpp"

namespace eventd::limits {

/// The memory of the dedup windows of all CHANNELs of a node: about 25 million
/// events. Past it, a channel unloads its window after each publish.
inline constexpr uint64_t dedup_bytes_max = uint64_t{512} << 20;

/// The dead letters that one channel takes while its quota is full.
inline constexpr uint64_t overdraft_bytes_max = uint64_t{16} << 20;

} // namespace eventd::limits

namespace eventd::actors {

/// All that CHANNEL takes.
using channel_whole_actor
  = channel_self_actor::extend_with<source_sink_actor, schedule_actor>::extend<
    // From its QUEUE or EXCHANGE: retention may remove what is below this.
    caf::reacts_to<atom::retain, log_offset>,
    // An append of dead letters. They free room elsewhere once they are stored,
    // so they may exceed a quota by `limits::overdraft_bytes_max`.
    caf::replies_to<atom::transfer, event_batch>::with<append_result>,
    // From its SCHEDULE: for each event, whether the dedup window has it.
    caf::replies_to<atom::find, event_batch>::with<std::vector<append_result>>,
    // From its SCHEDULE: an append of events that were counted when they began
    // to wait. The entry also gets the command.
    caf::replies_to<atom::release, event_batch,
                    shared_bytes>::with<append_result>>;

struct channel_wiring {
  shard_actor shard; ///< Of the channel.
  reader_actor reader;
  supervisor_actor supervisor; ///< Gets status reports; may be empty in tests.
  std::shared_ptr<storage::tail_cache> tail;
  std::shared_ptr<node_stats> stats;
  std::function<int64_t()> wall_ms;
  std::shared_ptr<storage::disk_reserve> reserve; ///< Null: never low.
  std::shared_ptr<const shard_map> map;           ///< Null: alone.
  /// Starts the SCHEDULE for this CHANNEL. Null if it cannot have one.
  schedule_actor (*spawn_schedule)(const caf::actor& log, const channel_info&,
                                   const channel_wiring&)
    = nullptr;
};

/// Gives offsets, finds duplicates, joins requests into entries; serves reads
/// from the tail or sends them to a READER; trims by retention. Not a byte of
/// an event is durable here: that is the SHARD's work.
class channel_state {
public:
  static constexpr const char* name = "eventd.channel";
  using pointer = channel_whole_actor::stateful_pointer<channel_state>;

  channel_state() = default;
  ~channel_state();

  void init(pointer self, channel_info info, channel_settings settings,
            channel_wiring wiring);

  caf::result<append_result> append(event_batch batch,
                                    bool may_overdraw = false);
  caf::result<std::vector<append_result>> append(joined_append what);
  caf::result<read_result> read(const read_request& x);
  caf::result<log_offset> locate(log_time when);
  caf::result<log_offset> await(const await_request& x);
  caf::result<channel_status> status();
  void configure(const channel_settings& settings);
  void note_consumed(log_offset end) { consumed_ = end; }
  /// What goes by time: waits that are over, retention, reports.
  void tick();

  // -- as `source_sink_actor`: channel_sources.cpp
  caf::result<uint64_t, std::string> claim(const std::string& uid,
                                           uint64_t generation);
  caf::result<append_result> append(const std::string& uid, uint64_t token,
                                    event_batch batch);
  void release(const std::string& uid, uint64_t token) {
    claims_.release(uid, token);
  }

  // -- for events that wait: channel_schedule.cpp
  caf::result<schedule_answer> pass_on(event_batch events,
                                       schedule_request what);
  caf::result<std::vector<append_result>> find(event_batch events);
  caf::result<append_result> release(event_batch events, shared_bytes command);

private:
  /// Takes no memory until it is used, nor when it is empty at a tick, as most
  /// are; std::deque takes 0.6 KB.
  template <class T>
  using queue = boost::container::deque<T>;

  template <class T, class F>
  static void remove_where(queue<T>& xs, F which) {
    xs.erase(std::remove_if(xs.begin(), xs.end(), which), xs.end());
  }

  /// A request, or some that came together, on the way to their entry.
  struct request {
    std::string own_records;     ///< Where some of its events were duplicates.
    event_batch batch;           ///< Where none was.
    std::vector<uint32_t> sizes; ///< Of those that came together.
    std::vector<append_result> parts; ///< Their answers; one if it came alone.
    uint32_t stored = 0;              ///< Events of all parts.
    uint32_t duplicates = 0;
    log_offset first;          ///< Of the first new event.
    log_offset durable_at;     ///< Answered when the end is here or beyond.
    bool has_position = false; ///< Of a source, in its last event.
    bool may_overdraw = false;
    bool only_finds = false; ///< It stores nothing.
    bool is_checked = false; ///< The SCHEDULE has seen its events.
    std::vector<bool> waits; ///< Which of them it has; empty: none.
    std::shared_ptr<const std::string> command; ///< For its entry; may be null.
    std::variant<caf::typed_response_promise<append_result>,
                 caf::typed_response_promise<std::vector<append_result>>>
      promise;

    std::string_view records() const {
      return own_records.empty() ? batch.records() : own_records;
    }
    size_t count() const { return std::max<size_t>(1, sizes.size()); }
    void answer();
    void refuse(const caf::error& why);
  };
  struct waiter {
    log_offset seen;
    int64_t deadline_ms;
    caf::typed_response_promise<log_offset> promise;
    std::shared_ptr<const event_interest> wanted;
    std::optional<log_offset> needed;
  };
  struct early {
    std::function<void()> answer;
    std::function<void(const caf::error&)> refuse;
  };

  // -- coming to be ready
  void find_place();
  void begin_at(const channel_place& place);
  void become_ready();
  void take_parked();
  /// Answers now, or once the channel knows where it stands.
  template <class T, class F>
  caf::result<T> when_begun(F answer);
  // -- the dedup window: channel_window.cpp
  void reset_window(std::optional<log_offset> unloaded);
  void count_window();
  void load_window(log_offset needed_below = {});
  void load_more(log_offset from, std::vector<event_batch> batches);
  void load_past(log_offset from, const caf::error& why);
  void end_loading();
  bool has_large_window() const;
  void limit_window(int64_t idle_ms);
  // -- the events that wait: channel_schedule.cpp
  const schedule_actor& schedule();
  bool needs_check(const request& x) const {
    return may_have_waiting_ && !x.is_checked && !x.batch.empty();
  }
  void check_parked();
  void end_check(const std::vector<bool>& waits);
  template <class Answer>
  caf::result<Answer> accept_first(request&& x);
  // -- appending
  result<void> admit(const request& x);
  template <class Answer>
  caf::result<Answer> accept(request&& x);
  bool can_take(const request& x) const;
  void take(request&& x);
  append_result place_part(request& x, std::span<const fingerprint> prints,
                           size_t begin, size_t end, log_time now);
  bool place_events(request& x);
  bool may_propose() const;
  void pump();
  std::string make_entry(uint32_t& count, size_t& n_requests);
  void committed(log_offset end);
  void answer_durable();
  void refused(log_offset first, const caf::error& unsure);
  caf::error unless_repeatable(const caf::error& why) const;
  void fail_all(const caf::error& why);
  void end(const caf::error& why);
  void append_in_memory(request x);
  void trim_memory();
  void answer_claim(const std::string& uid, uint64_t token,
                    caf::typed_response_promise<uint64_t, std::string> promise);
  // -- reading
  bool is_of_this_term() const;
  bool surely_leads() const;
  template <class T, class F>
  void when_sure(caf::typed_response_promise<T> promise, F answer);
  void answer_read(read_request x,
                   caf::typed_response_promise<read_result> promise);
  std::vector<event_batch> read_memory(const read_request& what) const;
  void read_disk(const read_request& what,
                 caf::typed_response_promise<read_result> promise);
  void answer_locate(log_time when,
                     caf::typed_response_promise<log_offset> promise);
  std::optional<log_time> time_in_tail(log_offset at) const;
  void answer_await(const await_request& x,
                    caf::typed_response_promise<log_offset> promise);
  // -- the rest
  void free_idle_memory();
  void tick_in(int64_t wait_ms);
  void do_chores(int64_t now_ms);
  int64_t next_tick_ms(int64_t now_ms) const;
  void wake_waiters();
  void wake_for_retention();
  void index_new_events();
  void wake_sleeper(uint64_t id);
  void wake_late_sleepers(int64_t now_ms);
  void check_retention();
  void trim(const trim_plan& plan);
  channel_status standing() const;
  void report(bool at_once);
  log_time log_now() const;
  void begin_clocks(const channel_place& place);
  log_time wall_now(log_offset first);
  void keep_clock_steps();

  pointer self_ = nullptr;
  channel_info info_;
  channel_settings settings_;
  channel_wiring wiring_;
  raft_term term_;     ///< Of the leader whose word `end_` is.
  bool begun_ = false; ///< `start_` and `end_` are known.
  bool ready_ = false; ///< `next_` is known.
  storage::log_clock clock_;
  log_offset start_;
  log_offset end_;  ///< Committed.
  log_offset next_; ///< Given out.
  uint64_t bytes_below_ = 0;
  uint64_t bytes_end_ = 0;
  log_time stored_at_;   ///< The wall time given out last.
  int64_t timed_ms_ = 0; ///< When that was, by the steady clock.
  storage::clock_steps clock_steps_;
  dedup_window window_;
  /// The window lacks the events from here on, so none can be appended.
  std::optional<log_offset> unloaded_;
  bool is_loading_ = false;
  std::optional<trim_plan> held_trim_; ///< Waits until the window is loaded.
  size_t counted_window_bytes_ = 0; ///< Its part of `node_stats::dedup_bytes`.
  int64_t published_ms_ = 0; ///< Last use of the window, by the steady clock.
  source_claims claims_;
  schedule_actor schedule_; ///< Null until an event has waited.
  bool may_have_waiting_ = false;
  uint64_t passed_publishes_ = 0; ///< To the SCHEDULE.
  size_t checking_ = 0;       ///< So many parked requests wait for its answer.
  queue<request> parked_;     ///< Wait for `ready_`, the window, or a check.
  queue<request> queue_;      ///< Have offsets, not proposed.
  queue<request> in_flight_;  ///< Proposed; by offset.
  queue<request> copies_;     ///< Nothing new: wait for their originals.
  size_t queue_bytes_ = 0;    ///< Of `queue_` and `parked_`.
  size_t queue_requests_ = 0; ///< Of `queue_`.
  size_t copy_requests_ = 0;  ///< Of `copies_`.
  size_t parked_requests_ = 0;
  size_t entries_in_flight_ = 0;
  size_t last_entry_requests_ = 0;
  std::vector<early> early_; ///< Asked before `begun_`.
  queue<waiter> waiters_;
  event_index index_;
  /// Waiters that want only some events, the oldest first.
  std::map<uint64_t, waiter> sleepers_;
  std::set<std::pair<uint64_t, uint64_t>> sleepers_by_key_;
  uint64_t next_sleeper_ = 0;
  size_t unsure_reads_ = 0; ///< Wait until it is sure that this node leads.
  std::optional<memory_log> memory_;
  int64_t retention_due_ms_ = 0;
  int64_t chores_due_ms_ = 0;
  /// When ticks come that are on their way: the next one last, each of the
  /// others later than the one behind it.
  std::vector<int64_t> ticks_;
  bool trimming_ = false;
  log_offset consumed_; ///< By its QUEUE or EXCHANGE, if it has one.
  uint64_t overdraft_bytes_ = 0;
  uint64_t published_ = 0;
  uint64_t duplicates_ = 0;
  std::optional<uint64_t> corrupt_offset_;
  bool reported_ = false; ///< Nothing changed since the last report.
};

/// Never blocks. When it dies the SUPERVISOR starts it again.
channel_whole_actor::behavior_type channel(channel_state::pointer self,
                                           channel_info info,
                                           channel_settings settings,
                                           channel_wiring wiring);

} // namespace eventd::actors
