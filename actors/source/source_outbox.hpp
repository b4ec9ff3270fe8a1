// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "actors/base/protocol/inquiry.hpp"
#include "actors/source/plan.hpp"
#include "actors/subscription/backlog_watch.hpp"
#include "actors/subscription/delivery_window.hpp"

namespace eventd::limits {

/// The most events that one source delivers to a URL at the same time.
inline constexpr uint32_t source_deliveries_max = 16;

/// Once a source has parked this many bytes, it waits for each batch. The last
/// batch may exceed the limit, and must still fit into the position.
inline constexpr size_t parked_bytes_max = size_t{8} << 20;

/// The most events that a source parks without storing them. Its position
/// must be able to remember them all until their origin sends them again.
inline constexpr size_t unstored_parked_events_max = 1'000;

} // namespace eventd::limits

namespace eventd::actors {

/// An event of a source, from its first attempt to its last.
struct outgoing_event {
  enum class holder : uint8_t {
    batch,    ///< Its reader or webhook waits for it.
    reader,   ///< Its reader goes on, and settles it later.
    position, ///< It is parked or is being resent, and is stored as `mark`.
    origin,   ///< It is parked, and its origin will send it again.
  };

  event_batch record;
  int64_t since_ms = 0; ///< When the source got it, by the wall clock.
  holder held_by = holder::batch;
  uint64_t hash = 0;
  std::optional<uint64_t> stream = {}; ///< As in `source_event`.
  std::optional<uint64_t> ticket = {};
  std::shared_ptr<source_reader> settler = {}; ///< Set if there is a ticket.
  std::string mark = {};
  /// Its offset and its failed attempts, if there were any. It has no names.
  std::shared_ptr<failed_event> trouble = {};
  bool origin_keeps = false; ///< As in `source_event`.
  bool is_forgotten = false; ///< It gets no further attempt.
};

/// Holds the events that a source sends one by one, and feeds them to a
/// `delivery_window`, as a log does for a subscription. If some events of a
/// batch are stuck, the source parks them and continues to read.
/// Pure. Threads: one. Times: any steady clock, in ms.
class source_outbox {
public:
  /// A batch gets this long before parking, so a short failure costs no write.
  static constexpr int64_t grace_ms = 1'000;

  source_outbox(std::string sink_uri, std::string dead_letter_uri,
                const delivery_policy& policy);

  void add(outgoing_event event, int64_t now_ms);

  /// Returns an event with this hash that `reader` has no ticket for, or null.
  outgoing_event* find_begun(uint64_t hash, const source_reader* reader);

  // -- attempts

  /// Drops forgotten events, and untried ones that their origin has taken back.
  delivery_step next(int64_t now_ms);
  /// Whether the answer to this attempt still counts: see `give_up`.
  bool is_open(const delivery_step& step) const;
  outgoing_event& event_at(log_offset at) { return events_.at(at).event; }
  const event_batch& record_of(const delivery_step& step) const {
    return events_.at(step.offset).event.record;
  }

  struct attempt_result {
    event_fate fate = event_fate::goes_on;
    outgoing_event event = {}; ///< Set unless it goes on.
  };
  attempt_result on_outcome(const delivery_step& step,
                            const delivery_outcome& outcome, int64_t now_ms);
  /// The attempt could not be made, so it does not count. But if the event
  /// keeps killing members of a group, this returns a failure for `on_outcome`.
  std::optional<delivery_outcome>
  on_obstacle(const delivery_step& step, const failure& why, int64_t now_ms);

  // -- failed events

  /// Whether `on_outcome` might give the event up.
  bool may_be_last(const delivery_step& step,
                   const delivery_outcome& outcome) const;
  /// Ends an attempt instead of `on_outcome`, because the list of failed events
  /// is full. The event stays, and is retried slowly.
  void wait_for_room(const delivery_step& step, int64_t now_ms);
  bool waits_for_room() const { return !without_room_.empty(); }
  /// Makes the next attempts of a few such events due.
  void offer_room();

  /// Returns the retrying events by the offsets that users see.
  std::map<uint64_t, log_offset> retrying() const;
  void try_now(log_offset at) { window_.try_now(at); }
  void try_all_now(std::span<const log_offset> all, int64_t now_ms) {
    window_.try_all_now(all, now_ms);
  }
  /// Does what follows the last attempt of a retrying event. It ignores an
  /// attempt that is still open.
  attempt_result give_up(log_offset at, int64_t now_ms);
  using event_test = std::function<bool(const outgoing_event&)>;
  /// Makes no further attempt for the stored events that pass the test.
  void forget(const event_test& goes, int64_t now_ms);
  /// Returns how many events pass the test.
  size_t count(const event_test& counts) const;

  // -- parking events

  bool has_batch() const { return !batch_.empty(); }
  int64_t grace_end_ms() const { return grace_end_ms_; }
  /// Whether newer events should overtake the rest of the batch.
  bool is_stuck(int64_t now_ms) const;
  /// Whether the limits allow `park`. @pre `has_batch()`
  /// @param remembered finished events that their origin will send again
  bool has_room(size_t remembered, int64_t now_ms) const;
  /// Ends the batch. The attempts of its events go on.
  /// @param marks the batch's marks; this adds the events that must be stored
  /// @param step the step of the position that will have these marks
  /// @returns the tickets to settle when the marks are durable
  std::vector<uint64_t> park(source_marks& marks, uint64_t step);

  // -- the status

  const delivery_window& window() const { return window_; }
  size_t size() const { return events_.size(); }
  /// Returns how often in a row the sink has failed. Simultaneous failures
  /// count once. Failures of an event that others have overtaken do not count.
  uint32_t sink_failures() const { return sink_failures_; }
  /// Returns the backlog and the failures. @pre `size() > 0`
  subscription_status status(int64_t now_ms, int64_t wall_ms) const;

private:
  struct entry {
    outgoing_event event;
    uint64_t delivered_before = 0; ///< The window's count when it was added.
    delivery_step attempt = {};    ///< The newest one.
  };

  void feed_window();
  outgoing_event remove(log_offset offset);
  void count_sink_failure(int64_t now_ms);

  subscription_spec spec_;
  delivery_window window_;
  backlog_watch watch_;
  std::map<log_offset, entry> events_; ///< Numbered as they were added.
  log_offset end_;
  std::set<log_offset> batch_;
  std::set<log_offset> without_room_; ///< See `wait_for_room`.
  int64_t grace_end_ms_ = 0;
  size_t parked_bytes_ = 0;

  uint32_t failures_in_row_ = 0;
  int32_t last_status_ = 0;
  std::string oldest_error_; ///< The last error of the oldest event.
  uint32_t sink_failures_ = 0;
  int64_t sink_failed_ms_ = 0;
};

/// Returns the value of the mark that stores a failed event.
/// @pre it has a `trouble`
std::string failed_value(const outgoing_event& event);

/// Reads a parked or failed event from its mark.
std::optional<outgoing_event> stored_event(const std::string& mark,
                                           std::string_view value);

/// Returns the parked and the failed events, the oldest first. It leaves out
/// what it cannot read.
std::vector<outgoing_event> stored_events(const source_marks& parked);

/// Returns a reader that emits stored events, and removes them from the
/// position. A source needs it if its sink has become a log.
std::unique_ptr<source_reader> reader_of(std::vector<outgoing_event> stored);

} // namespace eventd::actors
