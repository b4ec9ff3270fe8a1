// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include "actors/extensions/queue/queue_core.hpp"
#include "actors/extensions/queue/traffic_meter.hpp"

namespace eventd::limits {

/// A list begins within so many messages. A queue with priorities has to keep
/// all before it in its cursor.
inline constexpr uint64_t peek_depth_max = 10'000;

/// Its answer ends at `queue_batch_max` messages, or once it has these bytes.
inline constexpr uint64_t peek_bytes = uint64_t{1} << 20;

} // namespace eventd::limits

namespace eventd::actors {

/// An operator's access to a `queue_core`: who has which message, and claims
/// for a move. Nothing here counts as a delivery. Pure.
class queue_inspector {
public:
  explicit queue_inspector(queue_core& core) : core_(core) {}

  traffic_meter::totals totals() const {
    return {core_.line_.end(), core_.counts_.delivered, core_.counts_.acked};
  }

  /// Call it when the core has accepted an attach.
  void introduce(const receiver_sync& sync);

  /// Returns the receiver that has the message, or an empty list.
  std::vector<receiver_report> holder_of(uint64_t offset) const;

  /// The receiver that has held a message longest comes first.
  std::vector<receiver_report> receivers(size_t most) const;

  /// Returns the offsets that a peek asks for.
  /// @param unread as for `queue_core::upcoming`
  std::vector<uint64_t> select(const peek_query& query,

                               std::optional<uint64_t>& unread) const;

  /// @param event has its offset and time
  peeked_message describe(const event_batch& event) const;

  /// Keeps these messages from consumers, as far as they are ready.
  void claim(uint64_t id, const std::vector<uint64_t>& offsets);

  /// Removes `done`, even if an earlier QUEUE had the claim. The rest of the
  /// claim returns to its place.
  void release(uint64_t id, const std::vector<uint64_t>& done = {});

  /// Returns how many of the first events stay within the length limits.
  size_t room_for(const std::vector<event_batch>& events, uint64_t arriving,
                  bool is_held = false) const;

  /// Without this, a claim would make the queue measure all messages again.
  void note_size(const event_batch& event) {
    if (core_.line_.ready().contains(event.first_offset.value))
      core_.line_.load(event, false);
  }

private:
  std::vector<uint64_t> ready_between(uint64_t from, uint64_t end,
                                      size_t most) const;
  receiver_report report_of(uint64_t id, uint64_t offset) const;

  queue_core& core_;
};

} // namespace eventd::actors
