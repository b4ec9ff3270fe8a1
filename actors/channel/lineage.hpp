// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

#pragma once

#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "storage/model/event.hpp"

/// When a subscription puts an event into a channel, eventd stores these
/// headers with it, to detect duplicates and to end loops. Publishers cannot
/// set them, and subscribers do not see them.
namespace eventd::actors {

/// Counts the channels that an event has entered since it was published, or
/// sent as a reply. Every event with a lineage has this header.
inline constexpr std::string_view hops_header = "eventd-hops";

/// Counts how often eventd has put an event into a Broker. The count includes
/// the events that this one is a reply to.
inline constexpr std::string_view rounds_header = "eventd-rounds";

/// As in Knative, a Broker stores a published event and 254 replies in a row.
/// One more round is left for a dead letter.
inline constexpr uint32_t rounds_max = 255;

/// Holds the text of a `lineage`.
inline constexpr std::string_view lineage_header = "eventd-lineage";

/// Holds the text of an `event_cause`.
inline constexpr std::string_view cause_header = "eventd-cause";

/// The longest chain of replies; ten of the longest Sequences fit. A channel
/// refuses the next reply.
inline constexpr uint64_t replies_max = 1'000;

/// How an event descends from one that was published.
struct lineage {
  /// A hash of the subscriptions on the way, in their order. Events with
  /// different paths are never duplicates of each other.
  uint64_t path = 0;
  uint64_t origin = 0;   ///< Identifies the published event.
  uint64_t repliers = 0; ///< A Bloom filter of the subscriptions that replied.
  uint64_t replies = 0;  ///< The number of replies on the way.
  /// The `visit_mark` of each channel that the event was in since the last
  /// reply. `hops_header` bounds their number.
  std::vector<uint64_t> visits;
  /// If not 0, it distinguishes the message behind this event from other
  /// messages with the same id.
  uint64_t digest = 0;

  /// Returns the fields in their order, in hexadecimal, joined by spaces. But a
  /// digest follows the path and a dot, because all versions of eventd compare
  /// the first word to find duplicates.
  std::string text() const;

  /// The reverse of `text`. Fields that cannot be read are 0.
  static lineage parse(std::string_view text);
};

/// Gives a new event the headers of a lineage with this digest, unless it is 0.
/// They point into `memory`.
void add_digest(uint64_t digest, std::vector<attribute_view>& headers,
                std::string& memory);

/// Returns the lineage of a stored event. It is empty for a published one.
lineage lineage_of(const event_view& event);

/// The event that caused another one: a subscription has replied to it, passed
/// it on, or sent it to its dead letter sink.
struct event_cause {
  uint64_t offset = 0;
  uint64_t stored_at_ms = 0; ///< Tells it from events of other epochs.
  /// "namespace/name", with the names that SUBSCRIPTIONs have.
  std::string_view subscription;
  std::string_view through = {}; ///< The name of its owner, if it is a replay.

  /// Returns the fields in their order, joined by spaces. `through` follows a
  /// '#'.
  std::string text() const;

  /// The reverse of `text`. The result points into it.
  static event_cause parse(std::string_view text);
};

/// Hashes a number and some texts. The result is stored with events, so it is
/// the same in every build.
uint64_t lineage_hash(uint64_t seed,
                      std::initializer_list<std::string_view> texts);

/// Identifies an event's visit to a channel. An event may return to a channel
/// as a dead letter, so that visit has a different mark.
uint64_t visit_mark(std::string_view namespace_name, std::string_view channel,
                    bool is_dead_letter);

class event_filter; // actors/base/filter/filter.hpp

/// Identifies a filter in every build and on every node. Null has the mark 0.
uint64_t mark_of(const event_filter* filter);

} // namespace eventd::actors
