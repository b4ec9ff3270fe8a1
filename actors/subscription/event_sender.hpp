// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <functional>
#include <random>

#include "actors/subscription/channel_reader.hpp"
#include "actors/subscription/cursor_keeper.hpp"
#include "actors/subscription/inheritance.hpp"

namespace eventd::actors {

/// Makes the attempts that the window asks for, and tells it how they ended.
class event_sender {
public:
  event_sender(subscription_host& host, const subscription_spec& spec,
               delivery_window& window, cursor_history& history,
               failure_tracker& failures, backlog_watch& watch,
               report_schedule& reports, channel_reader& reader,
               cursor_keeper& keeper)
    : host_(host), spec_(spec), window_(window), history_(history),
      failures_(failures), watch_(watch), reports_(reports), reader_(reader),
      keeper_(keeper) {}

  /// Makes all attempts that the window and the team's rate limit allow.
  void send_due(int64_t now);
  /// Call it before the window is asked for its next steps.
  void throttle(bool is_memory_short, int64_t now);
  void ask_for_room(int64_t now);
  void give_up_waiting(int64_t now);
  void wake_at_deadline() {
    if (!attempts_.empty())
      host_.wake_at(attempts_.begin()->second.deadline_ms);
  }
  bool has_attempts() const { return !attempts_.empty(); }
  /// Returns the bytes of the events in open attempts. It assumes that an event
  /// which is still being read is as large as the last one.
  uint64_t memory() const { return attempt_bytes_ + fetches_ * last_bytes_; }
  result<void> give_up(log_offset offset, std::string_view why);
  /// Takes erased events back from the groups that still hold them, and then
  /// calls `done`. If a group does not answer, its attempts stay open.
  void withdraw_erased(const std::function<void()>& done);
  /// Gives up refused events if their retries hold up newer events.
  void free_retry_slots();
  void on_new_spec() {
    warned_of_reply_ = false;
    throttle_.reset();
  }

private:
  uint32_t chance() { return static_cast<uint32_t>(random_() % 1'001); }
  bool may_trust_buffer() const;
  void make_attempt(const delivery_step& step);
  using attempt_map = std::map<uint64_t, open_attempt>;

  open_attempt close(attempt_map::iterator attempt);
  bool grows_with_time() const;
  void fetch(const delivery_step& step);
  delivery_request request_for(const delivery_step& step,
                               event_batch event) const;
  bool needs_lineage(const delivery_request& request) const;
  void dispatch(const delivery_step& step, event_batch event);
  span_ptr trace(const delivery_step& step, delivery_request& request) const;
  void tell_group_about(const delivery_step& step, delivery_request& request);
  void on_answer(uint64_t attempt_id, delivery_outcome outcome);
  bool outlives_retention(const open_attempt& sent) const;
  void report_failure(const open_attempt& sent, const delivery_outcome& outcome,
                      event_fate fate);
  void warn_of_reply();
  void on_no_answer(uint64_t attempt_id, const caf::error& why);
  int64_t pause_after_refusal(const open_attempt& sent);
  void note_fate(const open_attempt& sent, const std::string& token,
                 event_fate fate);

  subscription_host& host_;
  const subscription_wiring& wiring_ = host_.wiring();
  const subscription_spec& spec_;
  delivery_window& window_;
  cursor_history& history_;
  failure_tracker& failures_;
  backlog_watch& watch_;
  report_schedule& reports_;
  channel_reader& reader_;
  cursor_keeper& keeper_;
  std::string key_ = spec_.namespace_name + '/' + spec_.name;
  std::minstd_rand random_{static_cast<uint32_t>(wiring_.seed)};
  reply_marker replies_;
  bool warned_of_reply_ = false; ///< Since the last change of the spec.
  attempt_map attempts_;         ///< Bounded by the window.
  uint64_t attempt_bytes_ = 0;
  uint64_t fetches_ = 0; ///< Attempts whose events are being read.
  uint64_t last_bytes_ = limits::small_portion_bytes;
  std::optional<attempt_throttle> throttle_; ///< While memory is short.
  uint64_t next_attempt_id_ = 0;
  uint64_t large_refusals_ = 0; ///< Since the last attempt that was made.
  bool asks_for_room_ = false;
  int64_t ask_again_ms_ = 0; ///< When to ask the group for capacity again.
};

} // namespace eventd::actors
