// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "actors/base/host/driver_call.hpp"
#include "actors/base/protocol/interfaces.hpp"
#include "actors/channel/dedup_window.hpp"
#include "actors/extensions/engine/page_cache.hpp"

namespace eventd::limits {

/// The most bytes that one partition has on their way to its engine. Past it,
/// publishers get 503. One request always fits.
inline constexpr size_t partition_queue_bytes_max = size_t{8} << 20;

/// The most pages that one partition fetches at a time. Other readers wait.
inline constexpr size_t partition_fetches_max = 4;

/// The partitions of a channel share a dedup window of so many events, but each
/// remembers at least the second number. When it starts, it reads half as many
/// again, or so many bytes.
inline constexpr size_t engine_dedup_events_max = 65'536;
inline constexpr size_t partition_dedup_events_min = 8'192;
inline constexpr size_t partition_dedup_bytes_max = size_t{32} << 20;

} // namespace eventd::limits

namespace eventd::actors {

struct partition_wiring {
  std::shared_ptr<engine> engines;
  replica_actor replica;       ///< Stores the epoch.
  supervisor_actor supervisor; ///< Gets the reports.
  memory_ptr memory;
  std::function<int64_t()> wall_ms;
  /// Reports how many flawed messages were read, and the last cause.
  std::function<void(uint64_t, const std::string&)> flawed = {};
};

/// PARTITION is a CHANNEL whose events are in one partition of an engine. It
/// answers `read`, `locate`, `await`, `status` and `configure` as a CHANNEL
/// does, and also:
///
/// - `write` with an `event_batch`: an encoded `append_report`. Without events,
///   it fails if the engine has lately refused some;
/// - `locate` with the name of a consumer group: its offset, or else
///   `ec::not_found` with the start.
///
/// If the topic was replaced, it stores a new epoch and ends. Its SUPERVISOR
/// then starts it again, and its subscriptions, too.
/// Thread: scheduler. Blocking: never.
class partition_log final : public driver_caller {
public:
  partition_log(caf::actor_config& config, channel_info info,
                channel_settings settings, partition_wiring wiring);

  const char* name() const override { return "eventd.partition"; }
  caf::behavior make_behavior() override;

private:
  using promise = caf::response_promise;
  using look_handler = std::function<void(const result<void>&)>;

  struct write {
    promise answer;
    event_batch events;
    append_report report = {};
    std::vector<uint32_t> sent = {};   ///< Indexes of the new events.
    std::vector<uint32_t> copies = {}; ///< Their originals are on their way.
    uint32_t first_number = 0; ///< In the window, of the first new event.
    bool is_back = false;
  };

  struct reader {
    promise answer;
    read_request what;
    bool has_looked = false; ///< It has asked the engine for the bounds.
  };

  struct waiter {
    promise answer;
    log_offset seen;
    int64_t end_ms = 0;
  };

  /// How far the dedup window has been filled from the engine.
  struct refill {
    log_offset floor; ///< The window has the events below it.
    log_offset top;   ///< And those from here on.
    uint64_t events = 0;
    uint64_t bytes = 0;
    log_time oldest_time{UINT64_MAX}; ///< Of the events that it has read.
  };

  /// The numbers in the window of an append that has timed out.
  struct doubt {
    uint32_t first_number = 0;
    uint32_t count = 0;
  };

  /// A record by which we recognize the topic.
  struct landmark {
    log_offset offset;
    log_time time;
  };

  // -- bounds, epoch and life: partition_log.cpp
  void configure(const channel_settings& settings);
  void look(look_handler then);
  void look_for(promise answer, std::function<void(promise)> then);
  void read_row();
  void read_landmark();
  void ask_bounds();
  void end_look(const result<void>& outcome);
  result<void> check_bounds(const log_bounds& x, log_offset seen);
  void take_bounds(const log_bounds& x, const result<void>& verdict);
  void save_row(const look_handler& then);
  void advance(log_offset end);
  channel_status current_status() const;
  void tick_soon();
  void tick();
  void end(const caf::error& why) override;
  static void refuse(promise& answer, failure why);

  // -- recognizing a topic: partition_landmark.cpp
  void note_page(const engine_page& page);
  void recognize(const log_bounds& x, const look_handler& then);
  result<void> check_landmark(const engine_page& page) const;
  static failure replaced();

  // -- appending: partition_append.cpp
  bool may_try_write() const;
  void take(write x);
  bool is_in_doubt(const event_view& event) const;
  void start(write x);
  event_batch sort_out(write& x);
  void written(write& x, append_report report, log_offset seen);
  void forget_doubts(size_t count);
  void recover();
  void refill_more(refill at);
  void refill_from(refill at, log_offset begin, log_offset from);
  void end_recovery(const result<void>& outcome);
  void finish(write& x);
  log_time now() const;

  // -- reading: partition_read.cpp
  void read(reader x);
  void answer_read(reader& x, page_cache::hit found);
  bool is_lone_read(const read_request& what);
  void load(log_offset from, bool wants_one = false);
  void loaded(log_offset from, bool is_tail, result<engine_page> page);
  void count_flawed(const engine_page& page);
  void await(waiter x);
  void watch_end();

  channel_info info_;
  channel_settings settings_;
  const partition_wiring wiring_;
  std::unique_ptr<engine_log> log_;

  log_offset start_;
  log_offset end_;
  uint64_t identity_ = 0;
  bool has_row_ = false;
  bool has_bounds_ = false;
  log_offset saved_end_;
  int64_t save_ms_ = 0; ///< The row is not saved again before this time.
  std::optional<failure> down_; ///< Why the last look has failed, if it has.
  std::optional<int64_t> short_ms_; ///< Since when the end is too low.
  bool is_replaced_ = false; ///< An event has got an offset below the end.
  bool is_looking_ = false;
  std::vector<look_handler> lookers_; ///< They wait for the open look.
  std::vector<look_handler> next_lookers_;

  std::optional<landmark> landmark_;
  std::optional<landmark> newest_; ///< Of the records that were read.
  bool was_missing_ = false;       ///< And it has not been recognized since.
  std::optional<log_offset> recognized_end_; ///< The end at the last check.
  int64_t recognize_ms_ = 0;       ///< The next one is not due before.
  std::optional<failure> refusal_; ///< As of the last look.

  dedup_window window_;
  /// The window may lack the events from this offset on.
  std::optional<log_offset> unread_;
  /// Their events stay in the window without an offset, and are not sent again,
  /// until the engine shows whether it has them.
  std::deque<doubt> doubts_;
  size_t settled_doubts_ = 0;    ///< The open refill decides this many.
  bool may_hide_events_ = false; ///< As in `log_bounds`.
  bool is_recovering_ = false;
  bool has_recovered_ = false;    ///< It has tried at least once.
  dedup_report dedup_losses_;     ///< The events that a refill has left out.
  int64_t engine_window_ms_ = 0;  ///< As in `log_bounds`.
  bool has_write_failed_ = false; ///< The last one that has ended.
  std::deque<write> parked_;      ///< They wait for the window.
  std::deque<write> writes_;      ///< They are answered in their order.
  size_t write_bytes_ = 0;        ///< Of both.

  page_cache pages_;
  std::map<log_offset, std::vector<reader>> loading_; ///< By the page's offset.
  std::vector<reader> blocked_; ///< They wait for a fetch to end.
  std::vector<reader> stalled_; ///< They get an empty answer at the next tick.
  size_t readers_ = 0;          ///< In `loading_`.
  std::optional<log_offset> tail_;        ///< Where `follow` continues.
  std::optional<log_offset> last_single_; ///< Of the last miss of one event.
  bool is_following_ = false;
  std::vector<waiter> waiters_;

  std::set<log_offset> flawed_; ///< The highest that were counted.
  uint64_t published_ = 0;
  uint64_t duplicates_ = 0;
  bool has_update_ = false;
  bool is_tick_due_ = false;
};

} // namespace eventd::actors
