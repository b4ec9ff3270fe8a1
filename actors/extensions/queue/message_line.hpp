// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <optional>

#include "actors/extensions/queue/priority_levels.hpp"
#include "actors/extensions/queue/transient_bodies.hpp"
#include "actors/subscription/cursor.hpp"

namespace eventd::actors {

/// The messages of a queue that are not done, and which of them are ready for a
/// consumer. A queue with a log has only a few of their bodies in memory. Pure.
class message_line {
public:
  struct body {
    event_batch
      event; ///< With its offset and time. Empty after `evict_bodies`.
    uint64_t bytes = 0; ///< Of its data.
    std::optional<uint64_t> expiration_ms = {};
  };

  /// @param account counts the bodies, until `forget_bodies`; may be null
  explicit message_line(bool has_log,
                        transient_bodies::account* account = nullptr,
                        const queue_rules& rules = {},
                        size_t ranges_max = limits::listed_ranges_max);

  /// Makes all from `start` to `end` ready that the cursor has not done.
  /// @param aside further messages, which may lie before `start`
  void restore(const cursor& at, uint64_t start, uint64_t end,
               const std::map<uint64_t, event_batch>& spilled = {});

  /// Returns `low`, `done` and `levels`. The first two are safe on their own:
  /// they call nothing done from `first_unlisted` on.
  cursor position() const;

  uint64_t end() const { return end_; }
  /// Returns the offset after the last message that is finished or in a tail.
  uint64_t finished_end() const;

  /// With priorities, these two have only the messages that a level lists.
  const offset_set& ready() const { return ready_; }
  const offset_set& unfinished() const { return unfinished_; }

  /// Returns `end` if the two sets have all messages.
  uint64_t first_unlisted() const {
    return levels_ ? levels_->first_unlisted() : end_;
  }
  uint64_t ready_count() const {
    return ready_.size() + (levels_ ? levels_->unlisted(end_) : 0);
  }
  std::optional<uint64_t> oldest() const;

  /// Without the priority of an unlisted message, it may return true wrongly.
  bool is_ready(uint64_t offset, std::optional<uint8_t> priority = {}) const;

  /// Returns the next message to deliver, unless a read has to find it first.
  std::optional<uint64_t> head() const {
    return levels_ ? listed_head() : ready_.first();
  }

  /// Returns where that read begins.
  std::optional<uint64_t> unlisted_head() const;

  /// Returns null for a queue without priorities.
  const priority_levels* levels() const {
    return levels_ ? &*levels_ : nullptr;
  }
  void end_turn() {
    if (levels_)
      levels_->end_turn();
  }

  /// Returns the offset of the next read, which serves either the priorities or
  /// the `other` need.
  std::optional<uint64_t> next_read(std::optional<uint64_t> other) const;

  /// A message that cannot be sorted must not hold up those before it.
  void note_failed_read() {
    sort_until_ = 0;
    sorts_next_ = !sorts_next_;
  }

  /// The data of the ready messages, up to the first that is `unmeasured`.
  uint64_t ready_bytes() const {
    return ready_bytes_ + (levels_ ? levels_->tail_bytes() : 0);
  }
  std::optional<uint64_t> unmeasured() const { return ready_.first(measured_); }

  /// About what the bodies take.
  uint64_t memory() const { return memory_; }

  /// Returns null if only the log knows the time and size of the message.
  const body* find(uint64_t offset) const;
  bool has_event(uint64_t offset) const;

  /// The messages up to `end` are new, and ready.
  void grow(uint64_t end);

  /// Whether the newest message will be needed soon, or has no other copy.
  bool keeps_new() const;

  /// Takes the body of one unfinished message.
  /// @param is_new unless it `keeps_new`, the body is only measured
  void load(event_batch event, bool is_new);

  /// Finds the level of a new message.
  void sort(const event_batch& event) { sort(event, 0, {}); }

  /// Takes what the ready messages need of a read from `from` up to `next`.
  void load_ready(uint64_t from, const std::vector<event_batch>& batches,
                  uint64_t next);

  const std::map<uint64_t, body>& bodies() const { return bodies_; }

  /// Forgets all bodies that the log has too. The first ready message and the
  /// oldest one keep their time, size and expiration.
  void evict_bodies();
  void forget_body(uint64_t offset);
  void forget_bodies() { erase_bodies(0, end_); }

  /// The message is not ready any more. @returns its bytes, if they are known
  std::optional<uint64_t> take(uint64_t offset);

  /// One of these follows each `take`.
  void put_back(uint64_t offset, std::optional<uint64_t> bytes);
  void finish(uint64_t offset);

  /// Finishes all that are ready.
  void purge();

private:
  void restore_spilled(const cursor& at, uint64_t offset);
  std::optional<uint64_t> listed_head() const;
  void sort(const event_batch& events, size_t index,
            std::optional<uint8_t> reader);
  void add_ready(uint64_t offset, std::optional<uint64_t> bytes);
  void erase_bodies(uint64_t begin, uint64_t end);
  void measure(uint64_t offset, const event_view& event);
  void measure_again() { measured_ = ready_bytes_ = 0; }

  bool has_log_;
  transient_bodies::account* account_;
  uint64_t end_ = 0;
  offset_set ready_;
  offset_set unfinished_;
  std::map<uint64_t, body> bodies_;
  uint64_t memory_ = 0;
  uint64_t measured_ = 0; ///< `ready_bytes_` counts the offsets below it.
  uint64_t ready_bytes_ = 0;
  std::optional<priority_levels> levels_;
  uint64_t sort_until_ = 0; ///< After a start, there is no head until then.
  bool sorts_next_ = false; ///< Sorting and other reads take turns.
};

} // namespace eventd::actors
