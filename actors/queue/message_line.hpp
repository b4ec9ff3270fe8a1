// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <optional>

#include "actors/queue/offset_set.hpp"
#include "actors/queue/transient_memory.hpp"
#include "actors/subscription/cursor.hpp"

namespace eventd::actors {

/// The messages of a queue that are not done, and which of them are ready for a
/// consumer. A queue with a log has only a few of their bodies in memory. Pure.
class message_line {
public:
  struct body {
    event_batch event;  ///< With its offset and time. Empty after `shed`.
    uint64_t bytes = 0; ///< Of its data.
    std::optional<uint64_t> expiration_ms = {};
  };

  /// @param account counts the bodies, until `forget_bodies`; may be null
  explicit message_line(bool has_log,
                        transient_memory::account* account = nullptr)
    : has_log_(has_log), account_(account) {}

  /// Makes all from `start` to `end` ready that the cursor has not done.
  void restore(const cursor& at, uint64_t start, uint64_t end);

  /// The same for one message that may lie before `start`. Call it afterwards.
  void restore_aside(const cursor& at, uint64_t offset);

  /// Returns `low` and `done`.
  cursor position() const;

  uint64_t end() const { return end_; }
  /// Returns the offset after the last finished message.
  uint64_t finished_end() const;
  const offset_set& ready() const { return ready_; }
  const offset_set& unfinished() const { return unfinished_; }

  /// The data of the ready messages, up to the first that is `unmeasured`.
  uint64_t ready_bytes() const { return ready_bytes_; }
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

  /// Calls `shed` if the bodies are many.
  void make_room();

  /// Forgets all bodies that the log has too. The first ready message and the
  /// oldest one keep their time, size and expiration.
  void shed();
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
  void erase_bodies(uint64_t begin, uint64_t end);
  void measure_again() { measured_ = ready_bytes_ = 0; }

  bool has_log_;
  transient_memory::account* account_;
  uint64_t end_ = 0;
  offset_set ready_;
  offset_set unfinished_;
  std::map<uint64_t, body> bodies_;
  uint64_t memory_ = 0;
  uint64_t measured_ = 0; ///< `ready_bytes_` counts the offsets below it.
  uint64_t ready_bytes_ = 0;
};

} // namespace eventd::actors
