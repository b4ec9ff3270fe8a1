// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/subscription/event_sender.hpp"
#include "actors/subscription/seal_wait.hpp"

namespace eventd::actors {

/// Follows one channel for one subscriber. It finds its position, handles
/// requests, and lets its parts carry out what `delivery_window` decides.
class subscription_state {
public:
  subscription_state(subscription_self_actor::pointer self,
                     subscription_wiring wiring, subscription_spec spec)
    : host_(self, std::move(wiring), [this] { pump(); }),
      spec_(std::move(spec)) {}
  subscription_self_actor::behavior_type make_behavior();

private:
  using inquiry_promise = cursor_keeper::inquiry_promise;

  void start();
  void load_failures(bool has_list);
  void load_cursor();
  void on_cursor(const std::string& bytes, const channel_status& channel);
  bool is_start_late() const;
  void resolve_start(const channel_status& channel);
  void begin(const cursor& from, bool is_durable);
  void begin_replay(const cursor& from, bool is_durable,
                    const channel_status& channel);
  void place(const cursor& from, bool is_durable);
  void start_again(const caf::error& why);
  void note_node_flag();
  void note_filter();
  void note_targets();
  void drop_replayed();
  void pump();
  std::string_view paused_reason() const;
  bool has_passed_seal() const;
  subscription_status status() const;
  void report_changes(int64_t now);
  void date_oldest();
  void configure(subscription_spec changed);
  void hand_over(std::weak_ptr<subscription_spec> next, int64_t end_ms);
  void take_spec(subscription_spec changed);
  caf::result<log_offset> seek(log_offset offset);
  void seek_in(const channel_status& channel, log_offset offset,
               cursor_keeper::seek_promise promise);
  caf::result<inquiry_answer> inquire(const inquiry_request& request);
  void answer_with_names(inquiry_promise promise,
                         const inquiry_request& request);
  inquiry_answer count_erased_attempts() const;
  result<inquiry_answer> change_failures(const inquiry_request& request);
  void answer_change(inquiry_promise promise, const inquiry_request& request);

  subscription_host host_;
  const subscription_wiring& wiring_ = host_.wiring();
  subscription_spec spec_;
  std::shared_ptr<subscription_spec> next_spec_; ///< See `configure`.
  delivery_window window_;
  cursor_history history_;
  failure_tracker failures_{window_, history_};
  backlog_watch watch_;
  report_schedule reports_;
  channel_reader reader_{host_,     spec_,  window_, history_,
                         failures_, watch_, reports_};
  cursor_keeper keeper_{host_,     spec_,  window_, history_,
                        failures_, watch_, reports_};
  event_sender sender_{host_,  spec_,    window_, history_, failures_,
                       watch_, reports_, reader_, keeper_};
  seal_wait seal_wait_{host_, spec_};

  bool starting_ = false; ///< It is loading the cursor and the channel's end.
  bool placed_ = false;   ///< `window_` has a position in the channel.
  bool checks_seek_ = false;       ///< It is checking the offset of a seek.
  bool is_dating_ = false;         ///< It is reading the oldest event's time.
  bool is_paused_by_node_ = false; ///< And not by its own spec.
  storage::erased_set erased_at_start_; ///< Until it is placed.
  error_backoff start_backoff_;
  bool has_start_failed_ = false;
};

} // namespace eventd::actors
