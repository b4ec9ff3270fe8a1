// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "actors/source/pubsub/sent_messages.hpp"

namespace eventd::actors {

/// The most messages of one pull.
inline constexpr size_t pulled_messages_max = 100;

/// How long Pub/Sub waits before it sends a message of a new subscription
/// again.
inline constexpr int64_t acknowledge_s = 60;

/// A reader's answer to Pub/Sub about some messages.
struct pull_receipt {
  std::vector<std::string> ack_ids;
  /// If unset, acknowledges them. 0 gives them back. More extends the deadline.
  std::optional<int64_t> deadline_s = {};
};

/// Tracks the messages of each pull until Pub/Sub knows their outcome, and
/// chooses the size of the next pull. Pure.
class held_messages {
public:
  /// No dead letter policy allows more than 100 attempts. Well beyond that the
  /// policy does not work, and a message that is given back would come forever.
  static constexpr uint64_t attempts_max = 110;

  held_messages(const source_marks& marks, bool sink_is_log)
    : sent_(marks), sink_is_log_(sink_is_log) {}

  /// Takes the `ackDeadlineSeconds` of the subscription, or 0 if it is unknown.
  void set_deadline(uint64_t seconds);

  /// Takes the answer of a pull, which had this many bytes.
  void take(std::vector<pulled_message> all, size_t bytes);

  /// The reader tries these two in this order, and pulls if both return
  /// nothing.
  std::optional<pull_receipt> receipt(int64_t now_ms);
  std::optional<emit_events> emit(int64_t now_ms);

  void end_receipt(bool has_arrived);

  /// As `source_reader::settle`.
  bool settle(uint64_t ticket, bool has_arrived);
  /// Lets the deadline of a message run out. Returns the marks without it.
  source_marks leave(uint64_t ticket);
  /// Returns the delivered messages that are not in the marks yet.
  const std::vector<inbox_receipt>& unmarked() const { return unmarked_; }

  /// Returns how many messages to pull now. Pub/Sub counts an attempt for each,
  /// so they should fit into one answer, and into half of the deadline.
  size_t pull_size(int64_t now_ms);

  /// Whether the last pull had messages, and all of them were given back.
  bool was_in_vain() const { return count_ > 0 && given_back_ == count_; }

private:
  bool is_marked_later(const pulled_message& message) const;
  void refuse(pulled_message& message);

  sent_messages sent_;
  bool sink_is_log_;
  bool must_mark_ = false; ///< `sent_` has changed since the last events.
  int64_t deadline_ms_ = acknowledge_s * 1'000;
  size_t pull_size_ = 1;

  // These describe the last pull.
  size_t count_ = 0;
  size_t bytes_ = 0;
  size_t given_back_ = 0;
  std::optional<int64_t> pulled_ms_;
  int64_t extended_ms_ = 0; ///< When the deadline of its messages began.
  bool is_late_ = false;    ///< They may come again, even if acknowledged.

  std::deque<pulled_message> waiting_;  ///< Not emitted yet.
  std::vector<pulled_message> emitted_; ///< By ticket, and without their data.
  std::vector<inbox_receipt> unmarked_;
  std::vector<std::string> to_acknowledge_;
  std::vector<std::string> to_give_back_;
};

} // namespace eventd::actors
