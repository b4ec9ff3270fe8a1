// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/channel/counted_queue.hpp"
#include "actors/channel/pending_append.hpp"
#include "storage/codec/entry.hpp"
#include "storage/model/limits.hpp"
#include "storage/state/source_rows.hpp"

namespace eventd::actors {

/// Holds each append until it is answered, and joins appends into log entries.
///
///     (parked) -> placed -> proposed -> answered
///             `-> copies ------------'
///
/// An append is parked while it cannot get offsets. A copy has no new events,
/// and only waits until its originals are durable.
class append_pipeline {
public:
  counted_queue<pending_append>& parked() { return parked_; }
  const counted_queue<pending_append>& parked() const { return parked_; }
  log_offset next_offset() const { return next_; }
  log_offset proposed_end() const { return proposed_end_; }
  size_t waiting_bytes() const { return parked_.bytes() + placed_.bytes(); }
  /// The bytes that a quota check must allow for. If the shard wants more
  /// entries, appends do not queue here, so the bytes in flight count too.
  size_t expected_bytes() const {
    return waiting_bytes() + (wants_more_ ? bytes_in_flight_ : 0);
  }

  bool has_room_for(const pending_append& pending) const {
    auto waiting = parked_.requests() + placed_.requests() + copies_.requests();
    return waiting + pending.requests() <= limits::channel_queue_requests_max
           && waiting_bytes() + pending.bytes()
                <= limits::channel_queue_bytes_max;
  }

  /// @pre every append that had offsets is answered
  void continue_at(log_offset end) {
    EVENTD_ASSERT(placed_.empty() && proposed_.empty() && copies_.empty());
    EVENTD_ASSERT(in_flight_.empty() && bytes_in_flight_ == 0);
    next_ = proposed_end_ = end;
  }

  /// Takes an append that was placed at `next_offset()`.
  void push(pending_append&& pending) {
    if (pending.stored() == 0)
      return copies_.push_back(std::move(pending.reply));
    next_ = next_ + pending.stored();
    EVENTD_ASSERT(pending.reply.durable_at == next_);
    placed_.push_back(std::move(pending));
  }

  /// Each entry costs a sync, so a small one behind a large one only delays the
  /// next. It waits for as many requests as the last one had, or many bytes.
  /// But if the shard wants more entries, waiting would cost a round trip.
  bool should_propose() const {
    if (placed_.empty())
      return false;
    if (wants_more_ && in_flight_.size() < far_entries_max
        && bytes_in_flight_ < limits::channel_inflight_bytes_max)
      return true;
    return in_flight_.empty()
           || (in_flight_.size() < limits::channel_inflight_entries_max
               && (placed_.requests() >= last_entry_requests_
                   || waiting_bytes() >= limits::entry_bytes_max / 4));
  }

  /// Returns the entry that begins at `proposed_end()`, with as many appends as
  /// fit, up to the first with a command. `header` has the channel and times.
  std::shared_ptr<const std::string> next_entry(storage::events_header header) {
    size_t bytes = storage::events_header_bytes;
    std::string_view command;
    for (const auto& pending : placed_) {
      auto with_it = bytes + pending.bytes();
      if (header.count > 0 && with_it > limits::entry_bytes_max)
        break;
      bytes = with_it;
      header.count += pending.stored();
      if (pending.command) {
        command = *pending.command;
        break;
      }
    }
    header.first = proposed_end_;
    header.command_bytes = static_cast<uint32_t>(command.size());
    std::string entry;
    entry.reserve(bytes + command.size());
    storage::put_events_header(entry, header);
    if (!command.empty())
      entry.append(command);
    last_entry_requests_ = 0;
    while (proposed_end_ < header.first + header.count)
      placed_.pop_front([&](pending_append& pending) {
        entry.append(pending.records());
        if (pending.has_position)
          storage::flag_positions(entry);
        last_entry_requests_ += pending.requests();
        proposed_end_ = pending.reply.durable_at;
        proposed_.push_back(std::move(pending.reply));
      });
    bytes_in_flight_ += entry.size();
    return in_flight_.emplace_back(
      std::make_shared<const std::string>(std::move(entry)));
  }

  /// Returns the uncommitted events that were placed or proposed together with
  /// the one at this offset. Returns none if there is no such event.
  event_batch events_around(log_offset at) const {
    if (at < proposed_end_)
      for (const auto& entry : in_flight_)
        if (auto header = storage::decode_events_header(*entry).value();
            header.first <= at && at < header.first + header.count)
          return storage::reopen_events(entry, /*payload_begin=*/0).value();
    auto first = proposed_end_;
    for (const auto& pending : placed_) {
      if (first <= at && at < pending.reply.durable_at) {
        auto events = pending.stored_events();
        events.first_offset = first;
        return events;
      }
      first = pending.reply.durable_at;
    }
    return {};
  }

  /// Notes that the shard has committed or refused an entry of this size.
  void settle_entry(size_t bytes, bool wants_more = false) {
    EVENTD_ASSERT(!in_flight_.empty());
    in_flight_.erase(in_flight_.begin());
    bytes_in_flight_ -= bytes;
    wants_more_ = wants_more;
  }

  /// Answers the appends whose events are all below `end`.
  void answer_below(log_offset end) {
    EVENTD_ASSERT(end <= proposed_end_);
    auto is_durable = [end](const auto& x) { return x.durable_at <= end; };
    auto send = [](append_reply& x) { x.send(); };
    while (!proposed_.empty() && is_durable(proposed_.front()))
      proposed_.pop_front(send);
    copies_.remove_if(is_durable, send);
  }

  /// Refuses the appends that need the entry at `first`, or a later one.
  void refuse_from(log_offset first, const caf::error& why) {
    EVENTD_ASSERT(first < proposed_end_);
    for (auto* replies : {&proposed_, &copies_})
      replies->remove_if([&](const auto& x) { return x.durable_at > first; },
                         [&](auto& x) { x.refuse(why); });
    placed_.refuse_all(why);
  }

  /// Refuses the appends that are certainly not stored.
  void refuse_unproposed(const caf::error& why) {
    parked_.refuse_all(why);
    placed_.refuse_all(why);
  }

  void refuse_all(const caf::error& why) {
    each_queue([&](auto& queue) { queue.refuse_all(why); });
  }

  void free_idle_memory() {
    each_queue([](auto& queue) { queue.free_if_empty(); });
  }

private:
  /// Keeps one channel from using all the in-flight entries of its shard.
  static constexpr size_t far_entries_max
    = limits::shard_inflight_entries_max / 4;

  template <class F>
  void each_queue(F visit) {
    visit(proposed_);
    visit(copies_);
    visit(placed_);
    visit(parked_);
  }

  counted_queue<pending_append> parked_;
  counted_queue<pending_append> placed_; ///< From `proposed_end_` to `next_`.
  counted_queue<append_reply> proposed_; ///< In the order of their offsets.
  counted_queue<append_reply> copies_;
  log_offset proposed_end_;
  log_offset next_;
  /// The proposed entries, which the shard commits in this order.
  std::vector<std::shared_ptr<const std::string>> in_flight_;
  size_t bytes_in_flight_ = 0;
  size_t last_entry_requests_ = 0;
  bool wants_more_ = false; ///< From the shard's last answer.
};

} // namespace eventd::actors
