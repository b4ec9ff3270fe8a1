// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/base/budgets/admission.hpp"
#include "actors/extensions/queue/spilled_messages.hpp"
#include "actors/extensions/queue/target_actor.hpp"

namespace eventd::actors {

/// The part of a QUEUE that spills open messages when they pin its log
/// (decision 45). One round at a time goes through `check`, `read` and `store`.
class spill_keeper {
public:
  spill_keeper(target_actor& queue, const message_line& line)
    : queue_(queue), line_(line) {}

  const auto& all() const { return written_.all(); }

  /// Reads the stored row, or ends the actor.
  void load(const std::function<void()>& then) {
    auto take = [this, then](const result<std::string>& row) {
      auto stored = row ? spilled_messages::decode(*row) : row.error();
      if (!stored)
        return queue_.quit(to_caf(stored.error()));
      written_ = next_ = *stored;
      // The row may still be on its way to the disk, so it is written again.
      is_durable_ = all().empty();
      count_bytes();
      then();
    };
    queue_.ask<std::string>(queue_.wiring_.replica, take, atom::cursor_v,
                            row_name());
  }

  /// Frees the memory. The row stays.
  void clear() {
    written_ = next_ = {};
    count_bytes();
  }

  log_offset first_needed(const cursor& at) const {
    return is_durable_ ? log_offset{written_.first_in_log(line_)} : at.low;
  }

  /// Returns the unfinished message that could not be spilled, if any.
  std::optional<uint64_t> stuck_offset() const {
    return stuck_ && line_.unfinished().contains(*stuck_) ? stuck_
                                                          : std::nullopt;
  }

  /// Drops the finished messages from the row at once, because some are erased.
  void flush(const std::function<void(const result<void>&)>& then) {
    if (all().empty() && next_.all().empty() && is_durable_)
      return then({});
    drop_finished();
    written_.keep_only(line_.unfinished());
    queue_.store_row(row_name(), next_.encode(), true, then);
  }

  /// Call it when messages have been finished.
  void watch() {
    if (is_in_round_ || !queue_.has_log())
      return;
    auto first = written_.first_in_log(line_);
    auto end = line_.finished_end();
    is_in_round_ = first < end || !all().empty() || !is_durable_;
    std::pair span{first, end};
    auto is_idle = std::exchange(last_span_, span) == span;
    wait_ms_ = is_idle ? std::min(2 * wait_ms_, idle_ms) : pinned_ms;
    if (is_in_round_)
      queue_.after(wait_ms_, [this, first, end] { check(first, end); });
  }

private:
  /// A message is spilled if it has pinned the log for this long.
  static constexpr int64_t pinned_ms = 500;

  /// While nothing changes, the time between two rounds grows to this.
  static constexpr int64_t idle_ms = 4'000;

  /// The pause after a message did not fit, and before a write that only drops
  /// finished messages.
  static constexpr int64_t pause_ms = 10'000;

  std::string row_name() const {
    return aside_row_prefix + queue_.target_->uid;
  }

  void check(uint64_t first, uint64_t end) {
    if (first >= end || first != written_.first_in_log(line_)
        || (first == stuck_ && queue_.now_ms() < stuck_ms_ + pause_ms))
      return store();
    auto go_on
      = [this, count = end - first, end](const result<uint64_t>& gain) {
          stuck_.reset();
          // Each change writes the whole row, so a small gain has to wait.
          if (gain && *gain > 0
              && (*gain * count > 2 * counted_bytes_
                  || queue_.now_ms() >= written_ms_ + pause_ms)
              && queue_.hub().members.all_speak(feature::overdraft)) {
            drop_finished();
            plan_ = next_.plan(line_, end);
            if (line_.first_unlisted() < end)
              stuck_ = written_.first_in_log(line_);
          }
          read();
        };
    queue_.ask<uint64_t>(caf::actor_cast<caf::actor>(queue_.log_), go_on,
                         atom::retain_v);
  }

  void read() {
    if (plan_.empty())
      return store();
    auto go_on = [this](const permit_ptr& permit) {
      queue_.ask<read_result>(
        queue_.log_, [this, permit](const auto& x) { add(x); }, atom::read_v,
        read_request{log_offset{plan_.front()}, 1, 1});
    };
    queue_.acquire(queue_.hub().queue_reads, {limits::entry_bytes_max, ""},
                   go_on);
  }

  void add(const result<read_result>& found) {
    auto left = [](uint64_t most, uint64_t used) {
      return most - std::min(most, used);
    };
    const auto& meter = queue_.hub().spilled_bytes;
    auto room = std::min(left(limits::queues_spilled_bytes_max, meter.total()),
                         left(limits::namespace_spilled_bytes_max,
                              meter.used(queue_.target_->namespace_name)));
    if (counted_bytes_ > 0)
      room
        = std::min(room, left(limits::queue_spilled_bytes_max, counted_bytes_));
    if (!line_.unfinished().contains(plan_.front())) {
      plan_.erase(plan_.begin());
    } else if (found && !found->batches.empty()
               && found->batches.front().first_offset.value == plan_.front()
               && next_.add(found->batches.front(), room)) {
      has_changed_ = true;
      count_bytes();
      plan_.erase(plan_.begin());
    } else {
      stuck_ = std::exchange(plan_, {}).front();
      stuck_ms_ = queue_.now_ms();
    }
    read();
  }

  void store() {
    if (queue_.now_ms() >= written_ms_ + pause_ms)
      drop_finished();
    if (!std::exchange(has_changed_, false) && is_durable_)
      return end_round();
    written_ms_ = queue_.now_ms();
    auto go_on = [this](const result<void>& stored) {
      is_durable_ = stored.has_value();
      written_ = next_;
      queue_.store_later(0); // The next cursor releases the log.
      end_round();
    };
    queue_.store_row(row_name(), next_.encode(), true, go_on);
  }

  void end_round() {
    is_in_round_ = false;
    watch();
  }

  void drop_finished() {
    if (next_.keep_only(line_.unfinished()))
      has_changed_ = true;
    count_bytes();
  }

  void count_bytes() {
    const auto& own = *queue_.target_;
    if (std::exchange(counted_bytes_, next_.bytes()) != next_.bytes())
      queue_.hub().spilled_bytes.set(own.channel, own.namespace_name,
                                     counted_bytes_);
  }

  target_actor& queue_;
  const message_line& line_;
  spilled_messages written_;
  spilled_messages next_;      ///< For the next write.
  std::vector<uint64_t> plan_; ///< The offsets that this round still reads.
  uint64_t counted_bytes_ = 0; ///< Its part of `queue_hub::spilled_bytes`.
  std::pair<uint64_t, uint64_t> last_span_; ///< What `watch` has seen last.
  int64_t wait_ms_ = pinned_ms;
  int64_t written_ms_ = 0;
  std::optional<uint64_t> stuck_;
  int64_t stuck_ms_ = 0;
  bool has_changed_ = false;
  bool is_durable_ = true; ///< The shard has committed `written_`.
  bool is_in_round_ = false;
};

} // namespace eventd::actors
