// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "actors/extensions/queue/offset_set.hpp"
#include "actors/kind/queues/queues.hpp"
#include "storage/model/event.hpp"

namespace eventd::limits {

/// The ranges of offsets that the levels of one queue list, in equal shares.
/// They only count further messages, and find them in the log later.
inline constexpr size_t listed_ranges_max = 2'048;

/// The gaps that refused messages leave in the tails. Beyond it,
/// reject-publish-dlx acts as reject-publish.
inline constexpr size_t tail_holes_max = 16'384;

} // namespace eventd::limits

namespace eventd::actors {

/// Returns 0 if the message has no priority.
uint8_t priority_of(const event_view& event);

/// The order of a queue with priorities (decision 56). Each level lists its
/// first messages. The others are its tail: all messages of that level in a
/// span of the log. So a backlog takes no memory. Pure.
class priority_levels {
public:
  /// @param ranges_max SIZE_MAX for a queue without a log, which has no tails
  priority_levels(const queue_rules& rules, size_t ranges_max)
    : top_(rules.priority_max), is_quorum_(rules.has_quorum_order),
      ranges_max_(ranges_max) {}

  /// On disk, as varints: [sorted end][set: holes], and for each level
  /// [number][set: listed][first, end, count and bytes of its tail].
  /// A set is [n][n x (gap, length)].
  std::string encode() const;

  /// Takes what `encode` has stored, for a log from `start` to `end`.
  /// @param unfinished all that the rest of the cursor has not done. Without
  ///   valid levels, all of these are ready
  /// @returns all listed messages
  offset_set restore(std::string_view stored, const offset_set& unfinished,
                     uint64_t start, uint64_t end);

  /// The levels know of all messages below this offset.
  uint64_t sorted_end() const { return sorted_end_; }

  /// The ready messages below `end` that no level lists.
  uint64_t unlisted(uint64_t end) const;
  uint64_t first_unlisted() const;
  uint64_t tail_bytes() const;
  bool takes_holes() const {
    return holes_.ranges().size() < limits::tail_holes_max;
  }

  /// Whether this is such a message. Without its priority, whether it may be.
  bool is_unlisted(uint64_t offset, std::optional<uint8_t> priority) const;

  // -- the order --------------------------------------------------------------

  struct place {
    uint8_t level = 0;
    uint64_t offset = 0;
    bool is_listed = true; ///< If not, the tail has to be read from `offset`.
  };

  /// Returns the message that is delivered next.
  std::optional<place> head() const { return choose(turn_, {}); }

  /// The same for several. Only the last one may be unlisted.
  std::vector<place> upcoming(size_t most) const;

  /// A quorum queue lets its levels take turns.
  void end_turn() { ++turn_; }

  // -- reading ----------------------------------------------------------------

  /// Returns the level that a read from this offset serves.
  uint8_t reader_at(uint64_t offset) const;
  bool is_ready_in(uint8_t number, uint64_t offset) const;
  bool is_mixed() const { return levels_.size() > 1; }

  /// Looks at a message that is new, or was read for the level `reader`.
  /// @returns whether a level has begun to list it as ready
  bool sort(const event_batch& events, size_t index,
            std::optional<uint8_t> reader);

  /// Passes a hole in the log. The count of a tail stays too high until that
  /// has been read to its end, because the priority is erased too.
  void skip(uint64_t first, uint64_t end);

  // -- single messages --------------------------------------------------------

  /// Takes a message that may be unlisted, as a receiver does after a failover.
  /// The counts are too high until `sort` has seen it.
  void claim(uint64_t offset) { claims_[offset] = true; }
  std::optional<uint64_t> first_claim() const;

  void take(uint64_t offset);
  /// @returns false if no level lists it, because it was only claimed
  bool put_back(uint64_t offset);
  void finish(uint64_t offset);
  void purge(uint64_t end);

private:
  struct span {
    uint64_t first = 0;
    uint64_t end = 0;
    uint64_t count = 0;
    uint64_t bytes = 0;

    bool empty() const { return first >= end; }
    bool contains(uint64_t x) const { return first <= x && x < end; }
  };

  struct level {
    offset_set listed; ///< Ready or open.
    offset_set ready;
    span tail;
  };

  uint8_t level_of(uint8_t priority) const;
  bool decode(std::string_view stored, const offset_set& unfinished,
              uint64_t start, uint64_t end);
  std::optional<place> choose(uint64_t turn,
                              const std::map<uint8_t, uint64_t>& from) const;
  bool add_to_tail(level& own, uint64_t offset, uint64_t bytes);
  void drop_old_holes();

  uint8_t top_;
  bool is_quorum_;
  size_t ranges_max_;
  std::map<uint8_t, level, std::greater<>> levels_;
  uint64_t sorted_end_ = 0;
  uint64_t turn_ = 0;
  offset_set holes_; ///< Messages that have left a tail out of turn.
  std::map<uint64_t, bool> claims_; ///< Whether each is still open.
};

} // namespace eventd::actors
