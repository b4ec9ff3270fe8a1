// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/subscription/backlog_watch.hpp"
#include "actors/subscription/failure_tracker.hpp"
#include "actors/subscription/schedules.hpp"
#include "actors/subscription/subscription_filter.hpp"
#include "actors/subscription/subscription_host.hpp"

namespace eventd::actors {

/// Reads a subscription's channel through its filter into the window. It
/// notices what the channel has lost, and what is damaged.
class channel_reader {
public:
  channel_reader(subscription_host& host, const subscription_spec& spec,
                 delivery_window& window, cursor_history& history,
                 failure_tracker& failures, backlog_watch& watch,
                 report_schedule& reports);

  /// The failed events that retention has taken out of the log. May be null.
  std::shared_ptr<const spilled_events> copies;

  /// The last known end of the channel, or the end of the replay.
  log_offset end() const { return end_; }
  /// Whether `end` is final, because the channel has moved.
  bool is_sealed() const { return is_sealed_; }
  log_offset earliest() const { return earliest_; }
  const subscription_filter& filter() const { return filter_; }
  subscription_filter& filter() { return filter_; }
  /// Identifies the filter of the spec, even while an earlier one applies.
  uint64_t filter_mark() const { return mark_of(spec_.filter.get()); }
  /// Returns the offset from which the filter of the spec applies, or 0.
  log_offset earlier_filters_end() const;
  /// Makes the filter of the spec apply to all events.
  void drop_earlier_filters();
  const known_damage& damage() const { return damage_; }
  const event_buffer& buffer() const { return buffer_; }
  bool is_finished() const {
    return spec_.replay && window_.low() >= spec_.replay->end;
  }
  bool is_reading() const { return reading_; }
  event_batch find(log_offset offset) const { return buffer_.find(offset); }

  void note_end(log_offset end) {
    end_ = spec_.replay ? spec_.replay->end : end;
  }
  void note_earliest(log_offset earliest);
  /// Takes the channel's erased offsets. If they have changed, it drops all
  /// that the subscription has of those events.
  void note_erased(const storage::erased_set& erased) {
    if (erased.version() != erased_.version())
      drop_erased(erased);
  }
  void drop_erased(storage::erased_set erased);
  const storage::erased_set& erased() const { return erased_; }
  /// The same for one event, whose copy may have been erased instead.
  bool is_erased(log_offset offset) const;
  /// Returns how many events it has skipped because they were erased.
  uint64_t erased_events() const { return erased_events_; }
  /// Stops reading until the next seek, because the cursor is damaged.
  void stop() { damage_.stop(); }
  /// Returns whether the node is short of memory, and tells the buffer.
  bool check_memory() {
    buffer_.save_memory(host_.is_memory_short());
    return buffer_.saves_memory();
  }
  void drop_buffer() { buffer_.clear(); }
  /// Thousands of subscriptions may wait, so none of them holds a large event.
  void on_waiting() {
    if (buffer_.has_large_event())
      buffer_.clear();
  }
  /// Call it after the spec has changed.
  void configure(bool is_placed);
  void seek(const channel_status& channel, log_offset offset);
  /// Handles a reset of the log. A replay ends, because its events are gone.
  void begin_epoch(incarnation epoch);
  void forget_epoch();
  void note_loss(uint64_t events, std::string_view cause);
  void skip_if_removed(log_offset offset);
  /// Drops the failed events that neither the log nor a copy has any more.
  void expire_failures();

  void read_on(int64_t now);
  /// Takes the read for an attempt whose event was not in the buffer.
  /// @returns the event, or none if it has handed the step back to the window
  event_batch on_fetched(const delivery_step& step, const read_result& read,
                         bool may_send);
  void on_fetch_failed(const delivery_step& step, const caf::error& why);
  /// `then` gets the event, or an empty batch if the read has failed.
  void read_name(log_offset offset,
                 std::function<void(const event_batch&)> then);

  /// Reads the log, or the copy of a failed event. The channel is asked in
  /// either case, because it confirms that this node still leads.
  template <class OnRead, class OnError>
  void read_at(const read_request& request, OnRead on_read, OnError on_error) {
    if (!copies || !copies->find(request.from))
      return host_.ask_channel(atom::read_v, request)
        .then(std::move(on_read), std::move(on_error));
    host_.ask_channel(atom::status_v)
      .then(
        [this, at = request.from, on_read](const channel_status& channel) {
          on_read(read_copy(at, channel));
        },
        std::move(on_error));
  }

private:
  void await_end(bool wants_events);
  read_result read_copy(log_offset offset, const channel_status& channel);
  log_offset choose_filter(log_offset from);
  void on_read(const read_result& read, const delivery_window::read_plan& plan);
  void take_read(const read_result& read,
                 const delivery_window::read_plan& plan);
  void run_filter(filter_job job, const read_result& read);
  void on_read_failed(const caf::error& why, log_offset from);
  void clear_damage();
  void read_elsewhere();
  void ask_for_earliest(std::function<void()> then);
  void skip_removed(log_offset up_to);
  void count_erased(log_offset from);

  subscription_host& host_;
  const subscription_wiring& wiring_ = host_.wiring();
  const subscription_spec& spec_;
  delivery_window& window_;
  cursor_history& history_;
  failure_tracker& failures_;
  backlog_watch& watch_;
  report_schedule& reports_;
  event_buffer buffer_;
  subscription_filter filter_;
  log_offset end_;
  log_offset earliest_;
  /// The `earliest_` and the version of the copies at the last expiry.
  std::pair<log_offset, uint64_t> expired_;
  /// The mark and the last edit of the filter in the spec.
  std::pair<uint64_t, uint64_t> configured_;
  storage::erased_set erased_;
  uint64_t erased_events_ = 0;
  log_offset erased_counted_end_; ///< A second read counts no event twice.
  bool reading_ = false;
  /// Grows when the read position jumps. Answers to older reads are ignored.
  uint64_t read_turn_ = 0;
  bool awaiting_ = false;
  bool is_sealed_ = false;
  /// The events that the open wait is for. Null means any event.
  std::shared_ptr<const event_interest> awaited_;
  uint64_t await_turn_ = 0;   ///< Grows when a wait is given up.
  int64_t look_again_ms_ = 0; ///< When an idle reader next asks for the end.
  known_damage damage_;
  error_backoff read_backoff_;
};

} // namespace eventd::actors
